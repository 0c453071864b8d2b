// Links by which the visitors of a web site call a customer from their browser.

import { get, me, path, post, remove } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { editObject, filled, text } from '../../editor.js';
import { day } from '../../words.js';
import { showOnce } from './secrets.js';

const fields = [
  text('Calls go to', 'to', { required: true, maxlength: 128, says: 'An extension, a username, a group or one of the access numbers.' }),
  text('Name that visitors see', 'name', { maxlength: 50, says: 'Such as Acme sales.' }),
  text('Expires on', 'until', { type: 'date', says: 'Empty: in a year, which is the latest.' }),
];

/**
 * @param {{customerId?: string, accountId?: string}} owner
 * @param {{to?: string, name?: string}} [initial]
 */
export async function createCallLink(owner, initial = {}) {
  const customer = owner.customerId ?? me.customerId ?? (await get(path('accounts', owner.accountId))).customerId;
  const create = (/** @type {import('../../editor.js').Values} */ { until, ...values }) =>
    post(path('customers', customer, 'call-links'), filled({ ...values, until: until && new Date(until + 'T00:00').toISOString() }));
  const made = await editObject('New call link', fields, initial, create, 'Create link');
  if (!made) return;
  await showOnce('Call link', `Anyone with this link can call ${made.to} until ${day(made.until)}. Copy it now: links are not listed.`,
    [['Link', made.url ?? location.origin + made.path]]);
}

/** @param {string} customer its id */
export async function revokeCallLinks(customer) {
  if (!await ask('Revoke all call links?', 'Every link stops working. Active calls continue.', 'Revoke', true)) return;
  await remove(path('customers', customer, 'call-links'));
  toast('Revoked all call links.');
}
