// How many SIP users and access numbers each customer had in a month.

import { path } from '../../api.js';
import { h } from '../../dom.js';
import { Listing } from '../../listing.js';
import { head, link, panel } from '../../parts.js';
import { number } from '../../words.js';
import { address, exportButtons, monthChooser, monthName, reportZone, tabs, zoneChooser } from './period.js';

/** @typedef {{opening: number, closing: number, peak: number}} Count */
/** @typedef {{month: string, customerId: string, customerName: string, users: Count, numbers: Count}} Counts */
/** @typedef {import('../../listing.js').Column<Counts>} Column */

export const every = 0;

const customers = new Listing('Search customers');

/** @param {string[]} rest */
export async function load(...rest) {
  const at = address(rest, reportZone()), filter = { month: at.month, zone: at.zone, customer: at.customer };
  /** @type {import('../../listing.js').Page<Counts>} */
  const page = await customers.load('/counts', filter);
  return { at, filter, page };
}

/** @type {(title: string, kind: 'users' | 'numbers') => Column[]} */
const figures = (title, kind) => [
  [`${title} at start`, c => number(c[kind].opening), 'number'],
  [`${title} at end`, c => number(c[kind].closing), 'number'],
  [`${title} at peak`, c => number(c[kind].peak), 'number'],
];

/** @type {Column[]} */
const columns = [
  ['Customer', c => link(path('statements', 'of', c.customerId, c.month), c.customerName)],
  ...figures('Users', 'users'), ...figures('Numbers', 'numbers'),
];

/** @param {Awaited<ReturnType<typeof load>>} data */
export const draw = ({ at, filter, page }) => [
  head('Users and numbers', monthChooser('counts', at), zoneChooser()),
  tabs('counts', at),
  panel(monthName(at.month), customers.draw(page, columns, 'There were no customers in this month.'),
    page.items.length > 0 && h('div', { class: 'actions' }, exportButtons('/counts/export', filter, `Users and numbers ${at.month}`))),
];
