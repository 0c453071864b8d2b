// How good a call was, in a word. The figures are mean opinion scores, of which docs/operator/quality.md tells.

import { h } from '../dom.js';

const grades = [[4, 'good', 'good'], [3.6, 'fair', ''], [3.1, 'poor', 'warn'], [0, 'bad', 'bad']];

/** quality tells the worse of both directions; undefined: not known. */
export function quality(heard, hears) {
  const known = [heard, hears].filter(mos => mos !== undefined);
  if (known.length === 0) return '';
  const [, word, kind] = grades.find(([least]) => Math.min(...known) >= least);
  const say = (mos, what) => mos === undefined ? '' : `${what} ${mos.toFixed(1)}`;
  return h('span', { class: kind, title: [say(heard, 'inbound MOS'), say(hears, 'outbound MOS')].filter(Boolean).join(', ') }, word);
}
