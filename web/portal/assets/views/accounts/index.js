// The list of accounts. The addresses are #/accounts, #/accounts/new, #/accounts/removed and #/accounts/ID.

import { button, h, time } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { addOnOpen, breadcrumbs, customerLink, isOperator, restore, tabs } from '../customers/common.js';
import * as account from './account.js';
import { accountColumns, nameColumn } from './columns.js';
import { addAccount } from './forms.js';

export const open = addOnOpen('accounts', addAccount);

const listing = new Listing(t('Search accounts'));

const isList = (/** @type {string} */ id) => ['', 'new', 'removed'].includes(id);

export const every = (id = '') => isList(id) ? 0 : 10000;

const showsRemoved = (/** @type {string} */ id) => id === 'removed' && isOperator();

export const load = (id = '') => isList(id) ? listing.load('/accounts', { removed: showsRemoved(id) ? 'true' : '' }) : account.load(id);

/** @param {any} data */
export function draw(data, id = '') {
  if (showsRemoved(id)) return drawRemoved(data);
  if (!isList(id)) return account.draw(data);
  return [
    head(t('Accounts'), isOperator() && [link('/accounts/removed', 'Removed', { class: 'button' }),
      link('/spreadsheets/accounts', 'Spreadsheet', { class: 'button' }), button('New account', () => addAccount(), { class: 'main' })]),
    isOperator() && tabs('accounts'),
    listing.draw(data, accountColumns(isOperator()), [t('An account holds the balance that pays for a customer’s rooms and calls.'), ' ',
      isOperator() ? [link('/accounts/new', 'Add the first account'), '.'] : t('Ask your provider for one.')]),
  ];
}

/** @param {import('../../listing.js').Page<import('../../editor.js').Values>} page */
const drawRemoved = page => [
  breadcrumbs(['/accounts', 'Accounts']),
  head('Removed accounts'),
  listing.draw(page, [
    nameColumn,
    ['Customer', customerLink],
    ['Removed', a => time(a.removedAt)],
    ['', a => h('div', { class: 'actions end' }, button('Restore', () => restore('accounts', a)))],
  ], 'Accounts that you remove are listed here, and can be restored.'),
];
