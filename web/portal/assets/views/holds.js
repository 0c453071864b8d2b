// The operator's legal holds, on the page of retention.

import { get, path, post } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, h, table, time } from '../dom.js';
import { editObject, filled, removeObject } from '../editor.js';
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
  const fields = inputsOf('holds').section('settings', i => i.path === 'number' && { autocomplete: 'off' });
  if (await editObject('New legal hold', fields, {}, values => post('/holds', filled(values)), 'Add')) toast('Added the hold.');
}
