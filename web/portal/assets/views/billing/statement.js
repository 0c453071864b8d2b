// A monthly statement, laid out for the screen and for paper. All its amounts come from the API.

import { path } from '../../api.js';
import { h, table } from '../../dom.js';
import { facts, link } from '../../parts.js';
import { count, exact, span } from '../../words.js';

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
  'opening-balance': 'Opening balance', 'top-ups': 'Top-ups', charges: 'Other charges', corrections: 'Corrections of charges',
  refunds: 'Refunds', adjustments: 'Adjustments', rounding: 'Rounding', 'closing-balance': 'Closing balance',
  conferencing: 'Conferencing', incoming: 'Incoming calls', outgoing: 'Outgoing calls', video: 'Video', transcription: 'Transcription',
  'top-up': 'Top-up', refund: 'Refund', adjustment: 'Adjustment',
};

/**
 * @param {Statement} s
 * @param {boolean} showExact adds a column with the ledger's digits
 * @param {string} [issuer] the operator's name
 */
export function statement(s, showExact, issuer) {
  const days = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeZone: s.zone });
  const moments = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'short', timeZone: s.zone });
  const totals = s.totals.filter(t => s.accounts.filter(a => a.currency === t.currency).length > 1);
  const title = (/** @type {Account} */ a) => [
    s.accounts.length > 1 ? link(path('statements', 'account', a.accountId, s.month), a.accountName) : a.accountName,
    a.removed && ' (removed)'];
  return h('article', { class: 'panel statement' },
    facts([
      ['Issued by', issuer],
      ['Customer', h('strong', null, s.customerName)],
      ['Period', [days.formatRange(new Date(s.from), Date.parse(s.to) - 1), h('small', null, s.zone)]],
      ['As of', [moments.format(new Date(s.asOf)), new Date(s.asOf) < new Date(s.to) && h('small', null, 'Preliminary')]]]),
    s.accounts.length === 0 && h('p', { class: 'empty' }, 'There was no account in this month.'),
    totals.map(t => h('section', null, h('h2', null, `All accounts in ${t.currency}`), lines(t, showExact))),
    s.accounts.map(a => h('section', { key: a.accountId }, h('h2', null, 'Account ', title(a)), lines(a, showExact), entries(a, days))),
    notes(s).map(note => h('small', null, note)));
}

/** @type {(summary: Summary, showExact: boolean) => unknown} */
function lines({ currency, digits, lines }, showExact) {
  const places = Math.max(digits, ...lines.map(l => l.amount.split('.')[1].replace(/0+$/, '').length));
  /** @type {(amount: any, n: number) => unknown} Intl reads decimal text without converting it to a float */
  const cell = (amount, n) => h('td', { class: 'number' },
    new Intl.NumberFormat(undefined, { style: 'currency', currency, minimumFractionDigits: n, maximumFractionDigits: n }).format(amount));
  const heading = (/** @type {string} */ text) => h('th', { scope: 'col', class: 'number' }, text);
  return h('table', { class: 'sums' },
    h('thead', null, h('tr', null, h('th', { scope: 'col' }, 'Item'), showExact && heading('Exact'), heading('Amount'))),
    h('tbody', null, lines.map(l => h('tr', { class: l.kind },
      h('th', { scope: 'row' }, titles[l.service ?? l.kind] ?? l.service, detail(l)),
      showExact && cell(l.amount, places), cell(l.rounded, digits)))));
}

/** @param {Line} line */
function detail({ kind, service, count: n = 0, billedSeconds = 0 }) {
  const seconds = billedSeconds > 60 && billedSeconds % 60 ? ` ${billedSeconds % 60} s` : '';
  const unit = service === 'video' || service === 'transcription' ? 'period' : 'call';
  const text = kind === 'charges' ? `${count(n, unit)}, ${span(billedSeconds)}${seconds} billed` : count(n, 'entry', 'entries');
  return n > 0 && h('small', null, text);
}

/** @type {(account: Account, days: Intl.DateTimeFormat) => unknown} */
const entries = ({ entries, currency }, days) => entries.length > 0 && table('Payments and adjustments', [
  ['Date', (/** @type {Entry} */ e) => h('time', { datetime: e.at }, days.format(new Date(e.at)))],
  ['Type', (/** @type {Entry} */ e) => titles[e.kind]],
  ['Reference', (/** @type {Entry} */ e) => e.reason],
  ['Amount', (/** @type {Entry} */ e) => exact(e.amount, currency), 'number'],
], entries, '');

/** @param {Statement} s */
const notes = s => [
  s.accounts.some(a => a.lines.some(l => l.kind === 'rounding')) &&
    'Charges have more decimal places than are shown. Each line is rounded; “Rounding” is the difference, and is not charged.',
  s.lateRecords > 0 && `Includes ${count(s.lateRecords, 'call')} recorded late, which an earlier copy of this statement may lack.`,
  s.moreEntries && 'Only the first 1,000 payments and adjustments are listed. The sums include all of them.',
].filter(Boolean);
