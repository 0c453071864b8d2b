// What the call log and its reports share.

import { get, path } from '../../api.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { head } from '../../parts.js';
import { chooseCustomer, emptyList, isOperator, tabs, titleFor } from '../office/frame.js';

/** @typedef {import('../office/frame.js').Customer} Customer */

/** @type {import('../office/frame.js').Tabs} */
const pages = [['call-log', t('Calls')], ['call-reports', t('Reports')]];

/** @type {(filters: import('./filters.js').Filters) => Promise<Customer | undefined>} */
export const loadCustomer = async ({ customer }) => customer ? get(path('customers', customer)) : undefined;

/** @param {string} page */
const chooser = page => button('Choose a customer', () => chooseCustomer(page));

/** @type {(page: string, title: string, customer?: Customer, actions?: unknown) => unknown[]} */
export const top = (page, title, customer, actions) =>
  [head(titleFor(title, customer), isOperator() && customer && chooser(page), actions), tabs(pages, page, customer)];

/** @type {(page: string, title: string) => unknown[]} */
export const withoutCustomer = (page, title) =>
  [top(page, title), h('p', { class: 'empty' }, emptyList('Each customer has its own call log.', chooser(page)))];
