// What is missing from records that each node keeps for itself.

import { h, time, word } from '../dom.js';
import { rich, t } from '../i18n.js';

/** @typedef {{silent?: {node: string, problem: string}[], completeSince?: string}} Gaps */

/** @type {(records: 'calls' | 'entries', gaps: Gaps) => unknown} */
export const gapNotes = (records, { silent = [], completeSince }) => [
  silent.map(({ node, problem }) => h('p', null, word(records === 'calls'
    ? t('The calls of node {node} are missing: {problem}.', { node, problem })
    : t('The entries of node {node} are missing: {problem}.', { node, problem }), 'warn'))),
  completeSince && h('p', { class: 'soft' }, records === 'calls'
    ? rich('Some calls before {time} may be missing: a node started then.', { time: time(completeSince) })
    : rich('Some entries before {time} may be missing: a node started then.', { time: time(completeSince) })),
];
