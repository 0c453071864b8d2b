// An account's page: its balance, settings and ledger.

import { get, path } from '../../api.js';
import { button, h, table, time } from '../../dom.js';
import { Listing } from '../../listing.js';
import { facts, head, link, panel } from '../../parts.js';
import { tables } from '../../tables.js';
import { day, exact, money, number, span, telephone } from '../../words.js';
import { blockButton } from '../customers/blocks.js';
import { actionPanel, breadcrumbs, isOperator, removeRestorable, restore } from '../customers/common.js';
import { status } from './columns.js';
import { editCallLimits, editSettings } from './forms.js';
import { adjust, ledgerColumns, refund, topUp } from './ledger.js';

/** @typedef {import('../../editor.js').Values} Values */

const ledger = new Listing('entries');

/** @param {string} idOrName */
export async function load(idOrName) {
  const address = path('accounts', idOrName);
  const [account, entries] = await Promise.all([get(address), ledger.load(address + '/entries', { newest: 'true' })]);
  return { account, entries };
}

/** @param {Awaited<ReturnType<typeof load>>} data */
export function draw({ account: a, entries }) {
  const editable = isOperator() && !a.removedAt;
  return [
    isOperator() ? breadcrumbs(['/customers', 'Customers'], [path('customers', a.customerId), a.customerName])
      : breadcrumbs(['/accounts', 'Accounts']),
    head(a.name, !a.removedAt && link(path('prices', a.id), 'Prices', { class: 'button' }), isOperator() && actions(a)),
    h('section', { class: 'panel', 'aria-label': 'Balance' }, balance(a)),
    actionPanel('Settings', editable && button('Edit settings', () => editSettings(a)), settings(a)),
    actionPanel('Outbound calls', editable && button('Edit limits', () => editCallLimits(a)), callLimits(a)),
    panel('Ledger', table('', ledgerColumns, entries.items, 'Top-ups, refunds, adjustments and the charges for calls appear here.'),
      ledger.pager(entries)),
  ];
}

/** @param {Values} a */
function actions(a) {
  if (a.removedAt) return button('Restore', () => restore('accounts', a), { class: 'main' });
  const condition = 'It must have a balance of zero, no live calls, and no rooms, SIP users, numbers, callbacks or tokens.';
  return [
    button('Top up', () => topUp(a), { class: 'main' }), button('Adjust', () => adjust(a)), button('Refund', () => refund(a)),
    a.blockedBy !== 'customer' && blockButton('accounts', a),
    button('Remove', () => removeRestorable('accounts', a, condition), { class: 'danger' }),
  ];
}

/** @param {Values} a */
function balance(a) {
  const figure = (/** @type {string} */ amount) => h('span', { class: 'figure' }, money(amount, a.currency));
  return facts([
    ['Balance', figure(a.balance)],
    ['Available funds', figure(a.funds)],
    ['Reserved for calls', figure(a.reserved)],
    ['Status', [status(a), a.blockedBy === 'customer' && ' with its customer', a.removedAt && [' ', time(a.removedAt)]]],
  ]);
}

/**
 * settings words the settings that need it, and shows the others of the table as they are.
 * @param {Values} a
 */
function settings(a) {
  const worded = {
    tariffId: ['Tariff', a.tariffName && link(path('tariffs', a.tariffId), a.tariffName)],
    productId: ['Product', a.productName && link('/products', a.productName)],
    creditLimit: ['Credit limit', money(a.creditLimit, a.currency)],
    lowBalance: ['Low balance alert', a.lowBalance ? `Below ${money(a.lowBalance, a.currency)}` : 'Off'],
    offlineCredit: ['Offline credit', a.offlineCredit ? money(a.offlineCredit, a.currency) : 'Default'],
    maxCallSeconds: ['Longest call', a.maxCallSeconds ? span(a.maxCallSeconds) : 'No limit'],
    adHocConferences: ['Ad-hoc conferences', a.adHocConferences ? 'Allowed' : 'Not allowed'],
    video: ['Video', a.video ? 'Allowed' : 'Not allowed'],
  };
  const others = tables.accounts.filter(i => ['settings', 'more'].includes(i.section) && i.path !== 'name' && !(i.path in worded));
  return facts([...Object.values(worded), ...others.map(i => [i.label, plainly(a[i.path])]), ['Created', day(a.createdAt)]]);
}

/** @param {unknown} value a number is a limit */
function plainly(value) {
  if (typeof value === 'boolean') return value ? 'Yes' : 'No';
  if (typeof value === 'number') return value ? number(value) : 'No limit';
  return value;
}

/** @param {{to: string[], domestic?: string}} calls */
function destinations({ to, domestic }) {
  if (to.includes('*')) return 'All';
  if (to.length) return to.map(prefix => '+' + prefix).join(', ');
  if (domestic === 'none') return 'None: the account lists no destinations, and no country is configured';
  return domestic ? `Domestic numbers (${domestic}), except premium-rate ones` : 'Default';
}

/** @param {Values} a */
const callLimits = ({ calls, currency }) => facts([
  ['Destinations', destinations(calls)],
  ['Max. per minute', exact(calls.perMinute, currency)],
  ['Concurrent calls', number(calls.atOnce)],
  ['Daily spending limit', money(calls.aDay, currency)],
  ['Caller ID', calls.from ? telephone(calls.from) : 'That of the room or the SIP user, otherwise withheld'],
]);
