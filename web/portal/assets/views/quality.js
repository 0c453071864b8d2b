// How good a call was, in a word. The figures are mean opinion scores, of which docs/operator/quality.md tells.

import { h } from '../dom.js';
import { t } from '../i18n.js';

const grades = [[4, t('good'), 'good'], [3.6, t('fair'), ''], [3.1, t('poor'), 'warn'], [0, t('bad'), 'bad']];

/** quality tells the worse of both directions; undefined: not known. */
export function quality(heard, hears) {
  const known = [heard, hears].filter(mos => mos !== undefined);
  if (known.length === 0) return '';
  const [, word, kind] = grades.find(([least]) => Math.min(...known) >= least);
  const say = (mos, what) => mos === undefined ? '' : `${what} ${mos.toFixed(1)}`;
  return h('span', { class: kind, title: [say(heard, t('inbound MOS')), say(hears, t('outbound MOS'))].filter(Boolean).join(', ') }, word);
}
