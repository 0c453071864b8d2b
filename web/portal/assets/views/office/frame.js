// What the pages of the phone system share: their tabs, the choice of a customer, and the account that pays.

import { get, me, path } from '../../api.js';
import { h } from '../../dom.js';
import { editObject, picker } from '../../editor.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { link } from '../../parts.js';
import { localName } from '../../usernames.js';

/** @typedef {{id: string, name: string}} Customer */

/** @typedef {[page: string, title: string][]} Tabs */

/** @type {Tabs} */
export const officeTabs = [
  ['users', t('SIP users')], ['voicemail', t('Voice mail')], ['callbacks', t('Callbacks')], ['office', t('Office settings')],
];

/** @type {Tabs} */
export const groupTabs = [['groups', t('Groups')], ['queues', t('Wallboard')]];

export const mayChange = () => me.role !== 'readonly';

export const isManager = () => me.role === 'customer';

export const isOperator = () => me.role === 'operator';

/**
 * customerOf returns the customer of an address such as #/users/of/ID.
 * @param {string[]} rest the address after the page's name
 * @returns {Promise<Customer | undefined>}
 */
export const customerOf = async ([word, id]) => word === 'of' && id ? get(path('customers', id)) : undefined;

/** @type {(title: string, customer?: Customer) => string} */
export const titleFor = (title, customer) => customer ? `${title} of ${customer.name}` : title;

/** @type {(page: string, customer?: Customer) => string} */
export const pageOf = (page, customer) => customer ? path(page, 'of', customer.id) : path(page);

/**
 * tabs link related pages, and keep to the customer.
 * @param {Tabs} list
 * @param {string} current
 * @param {Customer} [customer]
 */
export const tabs = (list, current, customer) => h('nav', { class: 'views', 'aria-label': t('Related pages') },
  list.map(tab => tab[0] === 'users' && isManager() ? ['employees', t('Employees')] : tab)
    .map(([page, title]) => link(pageOf(page, customer), title, { 'aria-current': page === current && 'page' })));

/** @type {(to: string, title: string) => unknown} */
export const backTo = (to, title) => h('p', null, link(to, `← ${title}`));

/** @type {(text: string, action: unknown) => unknown} */
export const emptyList = (text, action) => [text, action && h('span', { class: 'actions next-step' }, action)];

/**
 * opensNewForm returns a page's function open, which shows a dialog at the address #/PAGE/new.
 * @param {(customer?: Customer) => Promise<unknown>} add
 */
export const opensNewForm = add => (/** @type {() => void} */ redraw) => {
  const [, list, id] = location.hash.match(/^(#\/\w+(?:\/of\/([^/]+))?)\/new$/) ?? [];
  if (!list || !mayChange()) return;
  history.replaceState(null, '', list);
  customerOf(['of', id]).then(add).then(redraw);
};

/**
 * chooseCustomer asks an operator for the customer of a page that needs one, and goes there.
 * @param {string} page
 */
export async function chooseCustomer(page) {
  const fields = [picker('Customer', 'customer', { path: '/customers' }, { required: true })];
  const customer = await editObject('Choose a customer', fields, {}, values => get(path('customers', values.customer)), 'Show');
  if (customer) location.hash = pageOf(page, customer);
  return false;
}

/**
 * @param {string | undefined} customer its id
 * @param {import('../../editor.js').Attributes} attributes
 */
export const accountField = (customer, attributes) =>
  picker(t('Account'), 'account', { path: '/accounts', filters: { customer } }, { required: true, ...attributes });

/**
 * onlyAccount returns the name of the account if there is no choice, and otherwise ''.
 * @param {string} [customer] its id
 * @returns {Promise<string>}
 */
export async function onlyAccount(customer) {
  const { items } = await get('/accounts' + query({ customer, limit: '2' }));
  return items.length === 1 ? items[0].name : '';
}

/** @type {(user: {username: string, name?: string, extension?: string}) => string} */
export const userLabel = ({ username, name, extension }) => (name || localName(username)) + (extension ? ` (${extension})` : '');
