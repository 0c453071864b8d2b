// An account's page: its balance, settings and ledger.

import { get, path } from '../../api.js';
import { button, h, table, time } from '../../dom.js';
import { t } from '../../i18n.js';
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

const ledger = new Listing(t('Search'));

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
      : breadcrumbs(['/accounts', t('Accounts')]),
    head(a.name, !a.removedAt && link(path('prices', a.id), t('Prices'), { class: 'button' }), isOperator() && actions(a)),
    h('section', { class: 'panel', 'aria-label': t('Balance') }, balance(a)),
    actionPanel(t('Settings'), editable && button('Edit settings', () => editSettings(a)), settings(a)),
    actionPanel(t('Outbound calls'), editable && button('Edit limits', () => editCallLimits(a)), callLimits(a)),
    panel(t('Ledger'), table('', ledgerColumns, entries.items,
      t('Top-ups, refunds, adjustments and the charges for calls appear here.')),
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
    [t('Balance'), figure(a.balance)],
    [t('Available funds'), figure(a.funds)],
    [t('Reserved for calls'), figure(a.reserved)],
    [t('Status'), [status(a), a.blockedBy === 'customer' && isOperator() && ' with its customer',
      a.removedAt && [' ', time(a.removedAt)]]],
  ]);
}

/**
 * settings words the settings that need it, and shows the others of the table as they are.
 * @param {Values} a
 */
function settings(a) {
  const worded = {
    tariffId: [t('Tariff'), a.tariffName && link(path('tariffs', a.tariffId), a.tariffName)],
    productId: [t('Product'), a.productName && link('/products', a.productName)],
    creditLimit: [t('Credit limit'), money(a.creditLimit, a.currency)],
    lowBalance: [t('Low balance alert'),
      a.lowBalance ? t('Below {amount}', { amount: money(a.lowBalance, a.currency) }) : t('Off')],
    offlineCredit: [t('Offline credit'), a.offlineCredit ? money(a.offlineCredit, a.currency) : t('Default')],
    maxCallSeconds: [t('Longest call'), a.maxCallSeconds ? span(a.maxCallSeconds) : t('No limit')],
    adHocConferences: [t('Ad-hoc conferences'), a.adHocConferences ? t('Allowed') : t('Not allowed')],
    video: [t('Video'), a.video ? t('Allowed') : t('Not allowed')],
  };
  const others = tables.accounts.filter(i => ['settings', 'more'].includes(i.section) && i.path !== 'name' && !(i.path in worded));
  return facts([...Object.values(worded), ...others.map(i => [t(i.label), plainly(a[i.path])]), [t('Created'), day(a.createdAt)]]);
}

/** @param {unknown} value a number is a limit */
function plainly(value) {
  if (typeof value === 'boolean') return value ? t('Yes') : t('No');
  if (typeof value === 'number') return value ? number(value) : t('No limit');
  return value;
}

/** @param {{to: string[], domestic?: string}} calls */
function destinations({ to, domestic }) {
  if (to.includes('*')) return t('All');
  if (to.length) return to.map(prefix => '+' + prefix).join(', ');
  if (domestic === 'none' && !isOperator()) return t('None: ask your provider to allow outside calls');
  if (domestic === 'none') return 'None: the account lists no destinations, and no country is configured';
  return domestic ? t('Domestic numbers ({country}), except premium-rate ones', { country: domestic }) : t('Default');
}

/** @param {Values} a */
const callLimits = ({ calls, currency }) => facts([
  [t('Destinations'), destinations(calls)],
  [t('Max. per minute'), exact(calls.perMinute, currency)],
  [t('Concurrent calls'), number(calls.atOnce)],
  [t('Daily spending limit'), money(calls.aDay, currency)],
  [t('Caller ID'), calls.from ? telephone(calls.from) : t('That of the room or the SIP user, otherwise withheld')],
]);
