// What is missing from records that each node keeps for itself.

import { h, time, word } from '../dom.js';

/** @typedef {{silent?: {node: string, problem: string}[], completeSince?: string}} Gaps */

/** @type {(records: string, gaps: Gaps) => unknown} */
export const gapNotes = (records, { silent = [], completeSince }) => [
  silent.map(({ node, problem }) => h('p', null, word(`The ${records} of node ${node} are missing: ${problem}.`, 'warn'))),
  completeSince && h('p', { class: 'soft' }, `Some ${records} before `, time(completeSince), ' may be missing: a node started then.'),
];
