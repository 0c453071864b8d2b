// The list of customers. The addresses are #/customers, #/customers/new, #/customers/removed and #/customers/ID.

import { path, post } from '../../api.js';
import { toast } from '../../dialogs.js';
import { button, h, time, word } from '../../dom.js';
import { editObject } from '../../editor.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { day } from '../../words.js';
import { addOnOpen, breadcrumbs, goTo, restore, tabs } from './common.js';
import * as customer from './customer.js';

/** @typedef {import('../../editor.js').Values} Values */

export const every = 0;
export const open = addOnOpen('customers', add);

const listing = new Listing('Search customers');

/** Bookmarks of #/customers/LIST and #/customers/LIST/of/NAME lead to these pages. */
const moved = new Map([['customers', 'customers'], ['accounts', 'accounts'], ['numbers', 'numbers'], ['sip-users', 'users'],
  ['tariffs', 'tariffs']]);

const isList = (/** @type {string} */ id) => ['', 'new', 'removed'].includes(id);

export function load(id = '', of = '', name = '') {
  const page = moved.get(id);
  if (!page) return isList(id) ? listing.load('/customers', { removed: id === 'removed' ? 'true' : '' }) : customer.load(id);
  const hasItemPages = ['customers', 'accounts', 'tariffs'].includes(page);
  location.replace('#' + (of && name && hasItemPages ? path(page, name) : path(page)));
}

/** @type {import('../../listing.js').Column<Values>} */
const nameColumn = ['Name', c => link(path('customers', c.id), c.name)];

/** @param {any} data */
export function draw(data, id = '') {
  if (moved.has(id)) return [];
  if (id === 'removed') return drawRemoved(data);
  if (!isList(id)) return customer.draw(data);
  return [
    head('Customers', link('/customers/removed', 'Removed', { class: 'button' }),
      link('/spreadsheets/customers', 'Spreadsheet', { class: 'button' }), button('New customer', add, { class: 'main' })),
    tabs('customers'),
    listing.draw(data, [nameColumn, ['Created', c => day(c.createdAt)], ['Status', c => c.blockedBy ? word('Blocked', 'bad') : 'Active']],
      ['A customer is an organization with its own accounts, rooms and phones. ', link('/customers/new', 'Add the first customer'), '.']),
  ];
}

/** @param {import('../../listing.js').Page<Values>} page */
const drawRemoved = page => [
  breadcrumbs(['/customers', 'Customers']),
  head('Removed customers'),
  listing.draw(page, [
    nameColumn,
    ['Removed', c => time(c.removedAt)],
    ['', c => h('div', { class: 'actions end' }, button('Restore', () => restore('customers', c)))],
  ], 'Customers that you remove are listed here, and can be restored.'),
];

async function add() {
  const added = await editObject('New customer', customer.fields, {}, values => post('/customers', values), 'Add');
  if (!added) return;
  toast(`Added ${added.name}.`);
  return goTo('customers', added.id);
}
