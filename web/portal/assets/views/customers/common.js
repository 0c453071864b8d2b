// What the pages of customers, accounts, access numbers, tokens and webhooks have in common.

import { get, me, path, post, remove } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { picker } from '../../editor.js';
import { link } from '../../parts.js';

/** @typedef {import('../../editor.js').Values} Values */

export const isOperator = () => me.role === 'operator';

/** @param {string} current the name of the page */
export const tabs = current => h('nav', { class: 'views', 'aria-label': t('Lists') },
  [...isOperator() ? [['customers', 'Customers']] : [], ['accounts', t('Accounts')], ['numbers', t('Numbers')]]
    .map(([name, title]) => link(path(name), title, { 'aria-current': name === current && 'page' })));

/**
 * breadcrumbs are the links to the pages above the current one.
 * @param {...([address: string, text: string] | false)} steps
 */
export const breadcrumbs = (...steps) => h('p', { class: 'breadcrumbs' }, steps.map(step => step && link(...step)));

/** @type {(title: string, action: unknown, content: unknown) => unknown} a panel with a button beside its title */
export const actionPanel = (title, action, content) =>
  h('section', { class: 'panel', key: title }, h('div', { class: 'head' }, h('h2', null, title), action), content);

/** @param {Values} o an object with customerId and customerName */
export const customerLink = o => o.customerId && link(path('customers', o.customerId), o.customerName);

/** @param {import('../../editor.js').Attributes} attributes */
export const customerPicker = attributes => picker('Customer', 'customer', { path: '/customers' }, attributes);

/**
 * customerID returns the id of the customer with a name, or '' for no name.
 * @param {string} name
 * @returns {Promise<string>}
 */
export const customerID = async name => name && (await get(path('customers', name))).id;

/**
 * onlyName returns the name of a list's only item, as a form's default, or '' if there are none or several.
 * @param {string} list its path
 * @returns {Promise<string>}
 */
export async function onlyName(list) {
  const { items } = await get(list + '?limit=2');
  return items.length === 1 ? items[0].name : '';
}

/**
 * addOnOpen returns a page's function open, which shows the form for a new object at the address #/PAGE/new.
 * @param {string} page
 * @param {() => Promise<unknown>} add returns false if it has gone to another page
 * @param {() => boolean} [allowed]
 */
export const addOnOpen = (page, add, allowed = isOperator) => (/** @type {() => void} */ redraw) => {
  if (location.hash !== `#/${page}/new`) return;
  history.replaceState(null, '', '#/' + page);
  if (allowed()) add().then(result => result !== false && redraw(), e => toast(e.message, true));
};

/**
 * goTo opens another page. Its result tells the shell not to reload the current one.
 * @param {...string} parts
 */
export function goTo(...parts) {
  location.hash = path(...parts);
  return false;
}

/**
 * restore undoes the removal of a customer or an account.
 * @param {string} list customers or accounts
 * @param {Values} object
 */
export async function restore(list, object) {
  await post(path(list, object.id, 'restore'));
  toast(`Restored ${object.name}.`);
}

/**
 * removeRestorable removes a customer or an account after asking, and returns to its list.
 * @param {string} list customers or accounts
 * @param {Values} object
 * @param {string} condition
 */
export async function removeRestorable(list, object, condition) {
  if (!await ask(`Remove ${object.name}?`, `${condition} Its history is kept, and you can restore it.`, 'Remove', true)) return false;
  await remove(path(list, object.id));
  toast(`Removed ${object.name}.`, false, ['Undo', () => restore(list, object)]);
  return goTo(list);
}
