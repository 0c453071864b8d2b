// The operator's legal holds, on the page of retention.

import { get, path, post } from '../api.js';
import { toast } from '../dialogs.js';
import { button, h, table, time } from '../dom.js';
import { editObject, filled, picker, removeObject, text } from '../editor.js';
import { panel } from '../parts.js';
import { actions } from './pricing/common.js';

/** @typedef {{id: string, customerName?: string, number?: string, reason: string, createdAt: string}} Hold */

/** @returns {Promise<Hold[]>} */
export const loadHolds = async () => (await get('/holds')).items;

/** @param {Hold} hold */
const nameOf = hold => hold.number ?? hold.customerName;

/** @param {Hold} hold */
const lift = hold => removeObject(`the hold on ${nameOf(hold)}`, path('holds', hold.id),
  'Pruning and the deferred erasures continue right away, and that cannot be undone.');

/** @type {import('../listing.js').Column<Hold>[]} */
const columns = [
  ['Customer or number', nameOf],
  ['Reason', hold => hold.reason],
  ['Since', hold => time(hold.createdAt)],
  ['', hold => actions(button('Remove', () => lift(hold)))],
];

/** @param {Hold[]} holds */
export const drawHolds = holds => panel('Legal holds',
  h('p', { class: 'soft' }, 'Usage records and traces on hold are neither pruned nor erased. Recordings and transcripts are not held.'),
  table('', columns, holds, 'Nothing is on hold.'));

export async function addHold() {
  const fields = [
    picker('Customer', 'customer', { path: '/customers' }, { says: 'Either a customer or a number.' }),
    text('Number', 'number', { maxlength: 128, autocomplete: 'off' }),
    text('Reason', 'reason', { required: true, maxlength: 255, says: 'Only operators see it.' }),
  ];
  if (await editObject('New legal hold', fields, {}, values => post('/holds', filled(values)), 'Add')) toast('Added the hold.');
}
