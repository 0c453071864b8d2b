// Links by which the visitors of a web site call a customer from their browser.

import { get, me, path, post, remove } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table } from '../../dom.js';
import { editObject, filled, text } from '../../editor.js';
import { t } from '../../i18n.js';
import { day } from '../../words.js';
import { showOnce } from './secrets.js';

/** @typedef {{id: string, to: string, name?: string, maxCalls: number, maxCallsPerAddress: number, until: string}} CallLink */

const inputs = inputsOf('call-links');

const fields = [
  ...inputs.section('callee'),
  text(t('Expires on'), 'until', { type: 'date', says: t('Empty: in a year, which is the latest.') }),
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
  const made = await editObject(t('New call link'), fields, initial, create, t('Create link'));
  if (!made) return;
  const advice = t('Anyone with this link can call {name} until {day}.', { name: made.to, day: day(made.until) }) + ' ' +
    t('Copy it now: it is shown only once.');
  await showOnce(t('Call link'), advice, [[t('Link'), made.url ?? location.origin + made.path]]);
}

/** @type {(customer: string, link: CallLink) => Promise<void>} */
async function revokeCallLink(customer, { id, to, name }) {
  const question = t('Revoke the link to {name}?', { name: name ?? to });
  if (!await ask(question, t('It stops working. Active calls continue.'), t('Revoke'), true)) return;
  await remove(path('customers', customer, 'call-links', id));
  toast(t('Revoked the call link.'));
}

/** @type {(customer: string, links: CallLink[]) => unknown} */
export function callLinkTable(customer, links) {
  /** @type {import('../../listing.js').Column<CallLink>[]} */
  const columns = [
    [t('Calls go to'), l => l.to],
    [t('Name'), l => l.name],
    [t('Calls at once'), l => l.maxCalls || t('No limit')],
    [t('Per address'), l => l.maxCallsPerAddress || t('No limit')],
    [t('Expires'), l => day(l.until)],
    ['', l => h('div', { class: 'actions end' }, button(t('Revoke'), () => revokeCallLink(customer, l)))],
  ];
  return links.length > 0 && table('', columns, links, '');
}

/** @param {string} customer its id */
export async function revokeCallLinks(customer) {
  if (!await ask(t('Revoke all call links?'), t('Every link stops working. Active calls continue.'), t('Revoke'), true)) return;
  await remove(path('customers', customer, 'call-links'));
  toast(t('Revoked all call links.'));
}
