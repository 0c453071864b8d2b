// The address #/PAGE/of/CUSTOMER_ID, which limits an operator's list to one customer.

import { get, path } from '../api.js';
import { h } from '../dom.js';
import { query } from '../listing.js';
import { link } from '../parts.js';
import { FieldError } from '../fielderrors.js';

/** @typedef {{id: string, name: string}} Customer */

/** @type {(text?: string) => boolean} */
export const isId = text => /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text ?? '');

/**
 * loadCustomer returns the customer that the rest of an address names, if any.
 * @param {string} [what]
 * @param {string} [id]
 * @returns {Promise<Customer> | undefined}
 */
export const loadCustomer = (what, id) => what === 'of' && isId(id) ? get(path('customers', id)) : undefined;

/**
 * customerNote says whose objects a page shows.
 * @param {Customer | undefined} customer
 * @param {string} page
 */
export const customerNote = (customer, page) => customer && h('p', { class: 'soft' },
  'Customer: ', link(path('customers', customer.id), customer.name), ' · ', link(path(page), 'Show all'));

/**
 * customerId returns the id of the customer whose name was entered.
 * @param {string} name
 * @returns {Promise<string>}
 */
export async function customerId(name) {
  if (!name) throw new FieldError('customer', 'Choose a customer.');
  const { items } = await get('/customers' + query({ name }));
  const customer = items.find((/** @type {{removedAt?: string}} */ c) => !c.removedAt);
  if (!customer) throw new FieldError('customer', `No customer is called ${name}. Choose one of the suggestions.`);
  return customer.id;
}
