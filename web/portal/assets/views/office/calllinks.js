// Links by which the visitors of a web site call a customer from their browser.

import { get, me, path, post, remove } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table } from '../../dom.js';
import { editObject, filled, text } from '../../editor.js';
import { day } from '../../words.js';
import { showOnce } from './secrets.js';

/** @typedef {{id: string, to: string, name?: string, maxCalls: number, maxCallsPerAddress: number, until: string}} CallLink */

const inputs = inputsOf('call-links');

const fields = [
  ...inputs.section('callee'),
  text('Expires on', 'until', { type: 'date', says: 'Empty: in a year, which is the latest.' }),
  ...inputs.section('limits'),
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
  await showOnce('Call link', `Anyone with this link can call ${made.to} until ${day(made.until)}. Copy it now: it is shown only once.`,
    [['Link', made.url ?? location.origin + made.path]]);
}

/** @type {(customer: string, link: CallLink) => Promise<void>} */
async function revokeCallLink(customer, { id, to, name }) {
  if (!await ask(`Revoke the link to ${name ?? to}?`, 'It stops working. Active calls continue.', 'Revoke', true)) return;
  await remove(path('customers', customer, 'call-links', id));
  toast('Revoked the call link.');
}

/** @type {(customer: string, links: CallLink[]) => unknown} */
export function callLinkTable(customer, links) {
  /** @type {import('../../listing.js').Column<CallLink>[]} */
  const columns = [
    ['Calls go to', l => l.to],
    ['Name', l => l.name],
    ['Calls at once', l => l.maxCalls || 'No limit'],
    ['Per address', l => l.maxCallsPerAddress || 'No limit'],
    ['Expires', l => day(l.until)],
    ['', l => h('div', { class: 'actions end' }, button('Revoke', () => revokeCallLink(customer, l)))],
  ];
  return links.length > 0 && table('', columns, links, '');
}

/** @param {string} customer its id */
export async function revokeCallLinks(customer) {
  if (!await ask('Revoke all call links?', 'Every link stops working. Active calls continue.', 'Revoke', true)) return;
  await remove(path('customers', customer, 'call-links'));
  toast('Revoked all call links.');
}
