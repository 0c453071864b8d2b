// The company's phone book. Managers edit it, and everybody else reads it. An operator's address is #/contacts/of/CUSTOMER.

import { me, path } from '../api.js';
import { button, h } from '../dom.js';
import { removeObject } from '../editor.js';
import { t } from '../i18n.js';
import { Listing } from '../listing.js';
import { head, link } from '../parts.js';
import { bookTabs, editContact, manages, withoutCustomer } from './callers.js';
import { customerOf, emptyList, isOperator, tabs, titleFor } from './office/frame.js';

/** @typedef {import('./callers.js').Contact & {id: string, name: string}} Contact */

export const every = 0;

const listing = new Listing(t('Search contacts'));

/** @param {string[]} rest */
export async function load(...rest) {
  const customer = await customerOf(rest);
  return isOperator() && !customer ? {} : { customer, page: await listing.load('/contacts', { customer: customer?.id }) };
}

/** @param {string} [number] */
const dial = number => number && h('a', me.role === 'user' || me.sipUser
  ? { href: '/phone/#call=' + encodeURIComponent(number), target: '_blank', title: t('Call from the browser') }
  : { href: 'tel:' + number }, number);

/** @param {Contact} c */
const actions = c => h('div', { class: 'actions' }, button(t('Edit'), () => editContact(c)),
  button(t('Remove'), () => removeObject(c.name, path('contacts', c.id), t('The contact also disappears from the phones.'))));

/** @param {{page?: import('../listing.js').Page<Contact>, customer?: import('./office/frame.js').Customer}} data */
export function draw({ page, customer }) {
  if (!page) return withoutCustomer(t('Phone book'), 'contacts');
  /** @type {import('../listing.js').Column<Contact>[]} */
  const columns = [
    [t('Name'), c => c.name], [t('Company'), c => c.company],
    [t('Phone number'), c => dial(c.number)], [t('Mobile number'), c => dial(c.mobile)],
  ];
  if (manages()) columns.push(['', actions]);
  const add = (/** @type {string} */ text) => manages() && button(text, () => editContact({ customerId: customer?.id }), { class: 'main' });
  const sheet = '/spreadsheets/contacts' + (customer ? path(customer.id) : '');
  return [
    head(titleFor(t('Phone book'), customer), manages() && link(sheet, t('Import or export'), { class: 'button' }), add(t('New contact'))),
    (manages() || me.role === 'readonly') && tabs(bookTabs, 'contacts', customer),
    listing.draw(page, columns,
      emptyList(t('There are no contacts yet. Contacts appear on the company’s phones, which show their names when they call.'),
        add(t('Add the first contact')))),
  ];
}
