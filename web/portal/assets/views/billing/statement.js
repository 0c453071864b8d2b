// A monthly statement, laid out for the screen and for paper. All its amounts come from the API.

import { path } from '../../api.js';
import { h, table } from '../../dom.js';
import { rich, t } from '../../i18n.js';
import { locale } from '../../language.js';
import { facts, link } from '../../parts.js';
import { exact, span } from '../../words.js';

/**
 * @typedef {{kind: string, service?: string, count?: number, billedSeconds?: number, amount: string, rounded: string}} Line
 * @typedef {{currency: string, digits: number, lines: Line[]}} Summary
 * @typedef {{id: string, at: string, kind: string, amount: string, reason: string}} Entry
 * @typedef {Summary & {accountId: string, accountName: string, removed?: boolean, entries: Entry[]}} Account
 * @typedef {object} Statement
 * @property {string} customerId
 * @property {string} customerName
 * @property {string} month
 * @property {string} zone
 * @property {string} from
 * @property {string} to
 * @property {string} asOf
 * @property {Account[]} accounts
 * @property {Summary[]} totals
 * @property {number} lateRecords
 * @property {boolean} [moreEntries]
 */

/** @type {Record<string, string>} by the kind of a line or an entry, or the service of charges */
const titles = {
  'opening-balance': t('Opening balance'), 'top-ups': t('Top-ups'), charges: t('Other charges'), corrections: t('Corrections of charges'),
  refunds: t('Refunds'), adjustments: t('Adjustments'), rounding: t('Rounding'), 'closing-balance': t('Closing balance'),
  conferencing: t('Conferencing'), incoming: t('Incoming calls'), outgoing: t('Outgoing calls'), video: t('Video'),
  transcription: t('Transcription'), 'top-up': t('Top-up'), refund: t('Refund'), adjustment: t('Adjustment'),
};

/**
 * @param {Statement} s
 * @param {boolean} showExact adds a column with the ledger's digits
 * @param {string} [issuer] the operator's name
 */
export function statement(s, showExact, issuer) {
  const days = new Intl.DateTimeFormat(locale(), { dateStyle: 'medium', timeZone: s.zone });
  const moments = new Intl.DateTimeFormat(locale(), { dateStyle: 'medium', timeStyle: 'short', timeZone: s.zone });
  const totals = s.totals.filter(total => s.accounts.filter(a => a.currency === total.currency).length > 1);
  const title = (/** @type {Account} */ a) => [
    s.accounts.length > 1 ? link(path('statements', 'account', a.accountId, s.month), a.accountName) : a.accountName,
    a.removed && [' ', t('(removed)')]];
  return h('article', { class: 'panel statement' },
    facts([
      [t('Issued by'), issuer],
      [t('Customer'), h('strong', null, s.customerName)],
      [t('Period'), [days.formatRange(new Date(s.from), Date.parse(s.to) - 1), h('small', null, s.zone)]],
      [t('As of'), [moments.format(new Date(s.asOf)), new Date(s.asOf) < new Date(s.to) && h('small', null, t('Preliminary'))]]]),
    s.accounts.length === 0 && h('p', { class: 'empty' }, t('There was no account in this month.')),
    totals.map(total => h('section', null, h('h2', null, t('All accounts in {currency}', { currency: total.currency })),
      lines(total, showExact))),
    s.accounts.map(a => h('section', { key: a.accountId }, h('h2', null, rich('Account {name}', { name: title(a) })),
      lines(a, showExact), entries(a, days))),
    notes(s).map(note => h('small', null, note)));
}

/** @type {(summary: Summary, showExact: boolean) => unknown} */
function lines({ currency, digits, lines }, showExact) {
  const places = Math.max(digits, ...lines.map(l => l.amount.split('.')[1].replace(/0+$/, '').length));
  /** @type {(amount: any, n: number) => unknown} Intl reads decimal text without converting it to a float */
  const cell = (amount, n) => h('td', { class: 'number' },
    new Intl.NumberFormat(locale(), { style: 'currency', currency, minimumFractionDigits: n, maximumFractionDigits: n }).format(amount));
  const heading = (/** @type {string} */ text) => h('th', { scope: 'col', class: 'number' }, text);
  return h('table', { class: 'sums' },
    h('thead', null, h('tr', null, h('th', { scope: 'col' }, t('Item')), showExact && heading(t('Exact')), heading(t('Amount')))),
    h('tbody', null, lines.map(l => h('tr', { class: l.kind },
      h('th', { scope: 'row' }, titles[l.service ?? l.kind] ?? l.service, detail(l)),
      showExact && cell(l.amount, places), cell(l.rounded, digits)))));
}

/** @param {Line} line */
function detail({ kind, service, count: n = 0, billedSeconds = 0 }) {
  const seconds = billedSeconds > 60 && billedSeconds % 60 ? ` ${billedSeconds % 60} s` : '';
  const values = { count: n, time: span(billedSeconds) + seconds };
  const charged = service === 'video' || service === 'transcription' ? t('{count} periods, {time} billed', values)
    : t('{count} calls, {time} billed', values);
  const text = kind === 'charges' ? charged : t('{count} entries', values);
  return n > 0 && h('small', null, text);
}

/** @type {(account: Account, days: Intl.DateTimeFormat) => unknown} */
const entries = ({ entries, currency }, days) => entries.length > 0 && table(t('Payments and adjustments'), [
  [t('Date'), (/** @type {Entry} */ e) => h('time', { datetime: e.at }, days.format(new Date(e.at)))],
  [t('Type'), (/** @type {Entry} */ e) => titles[e.kind]],
  [t('Reference'), (/** @type {Entry} */ e) => e.reason],
  [t('Amount'), (/** @type {Entry} */ e) => exact(e.amount, currency), 'number'],
], entries, '');

/** @param {Statement} s */
const notes = s => [
  s.accounts.some(a => a.lines.some(l => l.kind === 'rounding')) &&
    t('Charges have more decimal places than are shown. Each line is rounded; “Rounding” is the difference, and is not charged.'),
  s.lateRecords > 0 &&
    t('Includes {count} calls recorded late, which an earlier copy of this statement may lack.', { count: s.lateRecords }),
  s.moreEntries && t('Only the first 1,000 payments and adjustments are listed. The sums include all of them.'),
].filter(Boolean);
