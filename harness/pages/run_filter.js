// The filter of the list of runs. It looks in the text that the rows show, so every word that one can read there matches.

/**
 * Splits text into words and single signs, each with a space before it. "1,200" counts as "1200".
 * @param {string} text
 */
function spaced(text) {
  const plain = text.toLowerCase().replaceAll(/(?<=\d),(?=\d{3}\b)/g, "");
  return (plain.match(/[\p{L}\p{N}]+|\S/gu) ?? []).map((word) => ` ${word}`).join("");
}

/**
 * The text in which the filter looks, with a line for each piece of text in `element`.
 * @param {Element} element
 * @param {string} unseen more words that match
 */
export function searchableText(element, unseen) {
  const pieces = [unseen];
  element.normalize(); // adjacent strings read as one
  for (const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT); walker.nextNode(); )
    pieces.push(walker.currentNode.textContent ?? "");
  return pieces.map((piece) => `${spaced(piece)} \n`).join("");
}

/**
 * Whether the rows write such a word and number together, as in "seed 2" or "3 nodes".
 * @param {string[]} terms
 * @param {string[]} texts
 */
function isLabelledNumber(terms, texts) {
  if (!/^( \p{L}+ \d+| \d+ \p{L}+)$/u.test(terms.join("")) || terms.length !== 2) return false;
  const withAnyNumber = new RegExp(terms.join("").replace(/\d+/, "\\d+"), "u");
  return texts.some((text) => withAnyNumber.test(text));
}

/**
 * Returns the strings that a text must contain to match `query`. A term matches only at the start of a word, so that
 * "valid" does not find "invalid". A number stays with its label and matches as a whole, so that "seed 2" finds neither
 * seed 20 nor every run with R=2.
 * @param {string} query
 * @param {string[]} texts of all rows, from searchableText()
 */
export function termsOf(query, texts) {
  const words = query.split(/\s+/).filter(Boolean).map(spaced);
  const terms = [];
  while (words.length > 0) {
    const term = words.splice(0, isLabelledNumber(words.slice(0, 2), texts) ? 2 : 1);
    terms.push(term.join("") + (/^ \d+$/.test(term[1] ?? "") ? " " : ""));
  }
  return terms;
}
