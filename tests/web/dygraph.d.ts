// What pages use of Debian's dygraph.min.js, a script that sets window.Dygraph.
declare module "dygraph.min";

interface DygraphOptions {
  [option: string]: unknown;
}

declare class Dygraph {
  constructor(place: HTMLElement, data: (number | null)[][] | string, options: DygraphOptions);
  updateOptions(options: DygraphOptions): void;
  xAxisRange(): [number, number];
  resize(): void;
  destroy(): void;
}

interface Window {
  Dygraph: typeof Dygraph;
}
