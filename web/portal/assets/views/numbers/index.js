// The list of access numbers. The addresses are #/numbers and #/numbers/new.

import { button } from '../../dom.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { addOnOpen, isOperator, tabs } from '../customers/common.js';
import { numberColumns } from './columns.js';
import { addNumber } from './form.js';

export const every = 0;
export const open = addOnOpen('numbers', addNumber);

const listing = new Listing('numbers');

export const load = () => listing.load('/numbers');

/** @param {import('../../listing.js').Page<import('../../editor.js').Values>} page */
export const draw = page => [
  head('Access numbers', isOperator() && [link('/spreadsheets/numbers', 'Spreadsheet', { class: 'button' }),
    button('New number', () => addNumber(), { class: 'main' })]),
  tabs('numbers'),
  listing.draw(page, numberColumns(isOperator()), ['Callers dial an access number to reach rooms, phones or an application. ',
    isOperator() ? [link('/numbers/new', 'Add the first number'), '.'] : 'Ask your provider for one.']),
];
