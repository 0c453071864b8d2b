// The journal of the node that serves the portal: its backlog, and the records that the database has rejected.

import { get, post } from '../../api.js';
import { dialog, toast } from '../../dialogs.js';
import { button, h, table, time, word } from '../../dom.js';
import { editObject, text } from '../../editor.js';
import { facts, head, panel } from '../../parts.js';
import { count, number, since } from '../../words.js';
import { tabs } from './tabs.js';

/** @typedef {{id: string, dead: string, reason: string, kind?: string, record?: unknown}} DeadLetter */

/**
 * @typedef {object} Journal
 * @property {string} site
 * @property {string} node
 * @property {number} records
 * @property {string} [oldest]
 * @property {number} bytes
 * @property {number} maxBytes
 * @property {number} dead
 * @property {DeadLetter[]} deadLetters
 */

export const every = 5000;

/** @returns {Promise<Journal>} */
export const load = () => get('/journal');

const mebibytes = (/** @type {number} */ bytes) => `${number(Math.round(bytes / 2 ** 20 * 10) / 10)} MiB`;

/** @type {import('../../listing.js').Column<DeadLetter>[]} */
const columns = [
  ['Record', letter => letter.kind ?? word('unreadable', 'bad'), 'nowrap'],
  ['Rejected', letter => time(letter.dead)],
  ['Reason', letter => letter.reason],
  ['', letter => h('div', { class: 'actions' },
    letter.record !== undefined && button('Show', () => show(letter)),
    letter.kind && button('Requeue', () => requeue([letter.id])),
    button('Discard', () => discard(letter), { class: 'danger' }))],
];

/** @param {Journal} journal */
export function draw(journal) {
  const letters = journal.deadLetters;
  return [
    head('Cluster'),
    tabs('journal'),
    panel(`Journal of node ${journal.node}`,
      h('p', { class: 'soft' }, 'Each node queues its records on disk until the database has them. ' +
        'For another node’s journal, open the portal at that node’s address.'),
      facts([
        ['Site', journal.site],
        ['Queued records', number(journal.records)],
        ['Oldest', journal.oldest && since(journal.oldest)],
        ['On disk', `${mebibytes(journal.bytes)} of ${mebibytes(journal.maxBytes)}`],
      ])),
    panel('Dead letters',
      table(journal.dead > letters.length ? `The oldest ${letters.length} of ${number(journal.dead)}.` : '', columns, letters,
        'None. Records that the database rejects permanently appear here, to be requeued or discarded.'),
      letters.length > 1 && button('Requeue all', () => requeue())),
  ];
}

/** @param {DeadLetter} letter */
const show = letter => dialog('Rejected record', h('pre', null, h('code', null, JSON.stringify(letter.record, null, 2))), 'Close');

/** @param {string[]} [ids] all readable ones by default */
async function requeue(ids) {
  toast(`Requeued ${count((await post('/journal/requeue', { ids })).count, 'record')}.`);
}

/** @param {DeadLetter} letter */
async function discard(letter) {
  const why = text('Reason', 'why', { required: true, maxlength: 255,
    says: 'The record never reaches the database, so a charge in it is lost. It stays on the node’s disk with your name and reason.' });
  const send = (/** @type {Record<string, string>} */ values) => post('/journal/discard', { ids: [letter.id], ...values });
  if (await editObject('Discard the record?', [why], {}, send, 'Discard')) toast('Discarded the record.');
}
