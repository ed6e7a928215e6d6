// The sides of a partition. All pictures give a side the same number and the same colour.

const COLOURS = 3; // --side0 to --side2 in style.css

/** @param {number} side counted from 0 */
export const sideNumber = (side) => side + 1;

/** The name of a side's CSS class, which is also the name of its colour. @param {number} side */
export const sideLook = (side) => `side${side % COLOURS}`;

/**
 * How a fault is shaded: a cut by its side, any other fault by its kind.
 * @param {{kind: string, side: number | null}} band
 */
export const shadeOf = ({ kind, side }) => (side === null ? kind : sideLook(side));

/**
 * The label of a band, such as "side 2, in touch with n2".
 * @param {{text: string, side: number | null}} band
 */
export const labelOf = ({ text, side }) => (side === null ? text : `side ${sideNumber(side)}, ${text}`);
