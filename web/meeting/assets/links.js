// Finds the web addresses in a text.

// The host is ASCII only and has no user name, so that it cannot look like another. A host that goes on otherwise is no link at all.
const origin = /https?:\/\/(?:[\w-]+(?:\.[\w-]+)*|\[[\da-f:.]+\])(?::\d+)?(?![.:]?[\p{L}\p{M}\p{N}_@%-])/u;
const path = /[/?#][^\s\p{C}<>"“”„«»、。，！？（）「」]*/u;
const address = new RegExp(`${origin.source}(?:${path.source})?`, 'gu');
/** @type {Record<string, string>} */
const openers = { ')': '(', ']': '[', '}': '{' };

/**
 * splitLinks returns the parts of a text, with the addresses at the odd positions.
 * @param {string} text
 */
export function splitLinks(text) {
  const parts = [];
  let end = 0;
  for (const match of text.matchAll(address)) {
    const link = withoutPunctuation(match[0]);
    parts.push(text.slice(end, match.index), link);
    end = match.index + link.length;
  }
  return [...parts, text.slice(end)];
}

/**
 * withoutPunctuation leaves out what belongs to the sentence: a bracket that the address has not opened, and punctuation at its end.
 * @param {string} link
 */
function withoutPunctuation(link) {
  /** @type {Record<string, number>} */
  const open = { '(': 0, '[': 0, '{': 0 };
  let end = 0;
  for (let i = 0; i < link.length; i++) {
    const c = link[i];
    if (open[openers[c]] === 0) break;
    if (c in open) open[c]++;
    if (c in openers) open[openers[c]]--;
    if (!/[.,:;!?'’*…]/.test(c)) end = i + 1;
  }
  return link.slice(0, end);
}
