// Revenue, carrier cost and margin: of a month by customer, and of the twelve months that end with it.

import { get, path } from '../../api.js';
import { h, table, word } from '../../dom.js';
import { Listing, query } from '../../listing.js';
import { facts, head, link, panel } from '../../parts.js';
import { bars, moneyScale } from '../../plot.js';
import { count, money, number, span } from '../../words.js';
import { addMonths, address, exportButtons, monthChooser, monthName, reportZone, tabs, zoneChooser } from './period.js';

/**
 * @typedef {object} Revenue
 * @property {string} month
 * @property {string} customerId
 * @property {string} customerName
 * @property {string} currency
 * @property {number} records
 * @property {number} durationSeconds
 * @property {string} revenue
 * @property {string} cost
 * @property {{amount: string, currency: string}[]} [otherCosts]
 * @property {string} [margin]
 * @property {number} [callsWithoutCost]
 */

/** @typedef {import('./period.js').Address} Address */
/** @typedef {import('../../listing.js').Column<Revenue>} Column */

export const every = 0;

const months = 12;
const customers = new Listing('Search customers');

/** The year is read once for each visit, not again for each search and page of customers. */
let year = { source: '', rows: /** @type {Revenue[]} */ ([]) };
window.addEventListener('hashchange', () => { year.source = ''; }, { capture: true });

/** @param {Address} at */
async function loadYear({ month, zone, customer }) {
  const source = '/revenue' + query({ month, zone, customer, by: 'month', months: String(months), limit: '1000' });
  if (source !== year.source) year = { source, rows: (await get(source)).items };
  return year.rows;
}

/** @param {string[]} rest */
export async function load(...rest) {
  const at = address(rest, reportZone());
  const [rows, page, customer] = await Promise.all([loadYear(at),
    !at.customer && customers.load('/revenue', { month: at.month, zone: at.zone }), at.customer && get(path('customers', at.customer))]);
  return { at, rows, page, name: customer?.name };
}

const cost = (/** @type {Revenue} */ r) => [
  [...r.otherCosts && Number(r.cost) === 0 ? [] : [{ amount: r.cost, currency: r.currency }], ...r.otherCosts ?? []]
    .map(c => money(c.amount, c.currency)).join(' + '),
  r.callsWithoutCost ? h('small', null, `${count(r.callsWithoutCost, 'call')} without a price`) : ''];

/** @param {Revenue} r */
function margin({ margin, currency }) {
  if (margin === undefined) return h('small', null, 'Currencies differ');
  return margin.startsWith('-') ? word(money(margin, currency), 'bad') : money(margin, currency);
}

/** @type {Column[]} */
const figures = [
  ['Calls', r => number(r.records), 'number'],
  ['Revenue', r => money(r.revenue, r.currency), 'number'],
  ['Carrier cost', r => h('span', null, cost(r)), 'number'],
  ['Margin', margin, 'number'],
];

/** @param {{at: Address, rows: Revenue[], page: false | import('../../listing.js').Page<Revenue>, name?: string}} data */
export function draw({ at, rows, page, name }) {
  const { month, zone, customer } = at, totals = rows.filter(r => r.month === month);
  const figure = (/** @type {unknown} */ content) => h('b', { class: 'figure' }, content);
  /** @type {Column} */
  const statement = ['', r => link(path('statements', 'of', customer ?? r.customerId, r.month), 'Statement'), 'number'];
  return [
    head(name ? `Revenue from ${name}` : 'Revenue', monthChooser('revenue', at), zoneChooser()),
    tabs('revenue', at),
    panel(monthName(month), totals.length === 0 && h('p', { class: 'empty' }, 'No calls were charged in this month.'),
      totals.map(r => facts([['Revenue', figure(money(r.revenue, r.currency))], ['Carrier cost', figure(cost(r))],
        ['Margin', figure(margin(r))], ['Calls', [figure(number(r.records)), h('small', null, span(r.durationSeconds))]]]))),
    page && totals.length > 0 && panel('By customer',
      customers.draw(page,
        [['Customer', r => link(path('revenue', 'of', r.customerId, month), r.customerName)], ...figures, statement], ''),
      h('div', { class: 'actions' }, exportButtons('/revenue/export', { month, zone }, `Revenue ${month}`))),
    rows.length > 0 && panel('By month',
      [...new Set(rows.map(r => r.currency))].sort().map(currency => chart(month, currency, rows)),
      table('', [['Month', (/** @type {Revenue} */ r) => link(path('revenue', ...at.subject, r.month), monthName(r.month))],
        ...figures, ...customer ? [statement] : []], rows, ''),
      h('div', { class: 'actions' }, exportButtons('/revenue/export',
        { month, zone, customer, months: String(months), by: customer ? 'customer' : 'month' }, `Revenue by month to ${month}`))),
  ];
}

/** @type {(last: string, currency: string, rows: Revenue[]) => unknown} */
function chart(last, currency, rows) {
  const list = Array.from({ length: months }, (_, i) => addMonths(last, i + 1 - months)).map(month => {
    const { revenue = '0', cost = '0' } = rows.find(r => r.month === month && r.currency === currency) ?? {};
    return { label: monthName(month, { month: 'short' }), values: [Number(revenue), Number(cost)],
      title: `${monthName(month)}: revenue ${money(revenue, currency)}, carrier cost ${money(cost, currency)}` };
  });
  return bars([`Revenue in ${currency}`, `Carrier cost in ${currency}`], list, moneyScale(currency));
}
