// A customer's page: its accounts and access numbers, and links to its other objects.

import { edit, get, path } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { button, h, time, word } from '../../dom.js';
import { editObject } from '../../editor.js';
import { Listing } from '../../listing.js';
import { pages } from '../../pages.js';
import { head, link } from '../../parts.js';
import { day } from '../../words.js';
import { accountColumns } from '../accounts/columns.js';
import { addAccount } from '../accounts/forms.js';
import { numberColumns } from '../numbers/columns.js';
import { addNumber } from '../numbers/form.js';
import { loadSettings, settingsPanel } from '../recordingsettings.js';
import { blockButton } from './blocks.js';
import { actionPanel, breadcrumbs, removeRestorable, restore } from './common.js';

/** @typedef {import('../../editor.js').Values} Values */

export const fields = inputsOf('customers').section('settings');

const accounts = new Listing('Search accounts');
const numbers = new Listing('Search numbers');

/** The pages that show one customer's objects at #/PAGE/of/ID. */
const related = ['rooms', 'users', 'groups', 'applications', 'callbacks', 'people', 'webhooks', 'usage', 'statements', 'branding',
  'retention'];

/** @param {string} idOrName */
export async function load(idOrName) {
  const customer = await get(path('customers', idOrName)), filters = { customer: customer.id };
  const [accountPage, numberPage] = await Promise.all([accounts.load('/accounts', filters), numbers.load('/numbers', filters)]);
  return { customer, accountPage, numberPage, office: await loadSettings(customer.id) };
}

/** @param {Awaited<ReturnType<typeof load>>} data */
export function draw({ customer, accountPage, numberPage, office }) {
  const trail = breadcrumbs(['/customers', 'Customers']);
  if (customer.removedAt) {
    return [trail, head(customer.name, button('Restore', () => restore('customers', customer), { class: 'main' })),
      h('p', null, word('Removed', 'bad'), ' ', time(customer.removedAt)), links(customer, ['usage', 'statements'])];
  }
  const condition = 'It must have no accounts, access numbers, people, tokens or webhooks.';
  return [
    trail,
    head(customer.name, button('Edit', () => change(customer)), blockButton('customers', customer),
      button('Remove', () => removeRestorable('customers', customer, condition), { class: 'danger' })),
    h('p', { class: 'soft' }, customer.blockedBy && [word('Blocked', 'bad'), ' '], `Customer since ${day(customer.createdAt)}`,
      customer.domain && ` · SIP domain ${customer.domain}`),
    links(customer, related, link(path('office', customer.id), 'Office settings', { class: 'button' })),
    actionPanel('Accounts', button('New account', () => addAccount(customer.name)),
      accounts.draw(accountPage, accountColumns(false), 'An account holds the balance that pays for rooms and calls. Add one first.')),
    actionPanel('Access numbers', button('New number', () => addNumber(customer)),
      numbers.draw(numberPage, numberColumns(false), 'Callers dial an access number to reach rooms, phones or an application.')),
    settingsPanel(office),
  ];
}

/**
 * @param {Values} customer
 * @param {string[]} names of pages
 * @param {unknown} [more]
 * @returns {HTMLElement}
 */
function links(customer, names, more) {
  /** @type {{name: string, title: string}[]} */
  const shown = names.flatMap(name => pages.find(p => p.name === name && p.roles.includes('operator')) ?? []);
  return h('div', { class: 'actions', role: 'group', 'aria-label': `More of ${customer.name}` },
    shown.map(p => link(path(p.name, 'of', customer.id), p.title, { class: 'button' })), more);
}

/** @param {Values} customer */
async function change(customer) {
  const saved = await editObject(`Edit ${customer.name}`, fields, customer, values => edit(path('customers', customer.id), values));
  if (saved) toast('Saved.');
}
