// The list of access numbers. The addresses are #/numbers and #/numbers/new.

import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { addOnOpen, isOperator, tabs } from '../customers/common.js';
import { numberColumns, ownColumns } from './columns.js';
import { addNumber } from './form.js';

export const every = 0;
export const open = addOnOpen('numbers', addNumber);

const listing = new Listing(t('Search numbers'));

export const load = () => listing.load('/numbers');

/** @param {import('../../listing.js').Page<import('../../editor.js').Values>} page */
export const draw = page => isOperator() ? [
  head('Access numbers', link('/spreadsheets/numbers', 'Spreadsheet', { class: 'button' }),
    button('New number', () => addNumber(), { class: 'main' })),
  tabs('numbers'),
  listing.draw(page, numberColumns(true),
    ['Callers dial an access number to reach rooms, phones or an application. ', link('/numbers/new', 'Add the first number'), '.']),
] : [
  head(t('Numbers')),
  h('p', { class: 'soft' }, t('Each of your numbers leads to opening hours, a menu, a queue, a group, an employee or a room.')),
  listing.draw({ ...page, items: page.items.toSorted((a, b) => Number(!a.customerId) - Number(!b.customerId)) }, ownColumns,
    t('You have no number yet. Ask your provider for one.')),
];
