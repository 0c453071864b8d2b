// The phones that are called back, so that their calls are paid by an account.

import { path, put } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { checkbox, editObject, removeObject } from '../editor.js';
import { Listing, query } from '../listing.js';
import { head } from '../parts.js';
import { telephone } from '../words.js';
import {
  accountField, customerOf, emptyList, isOperator, mayChange, officeTabs, onlyAccount, opensNewForm, tabs, titleFor,
} from './office/frame.js';

/**
 * @typedef {object} Callback
 * @property {string} number
 * @property {string} customerId
 * @property {string} [customerName]
 * @property {string} [accountName]
 * @property {string} [to]
 * @property {boolean} pin
 * @property {boolean} granted
 */

/** @typedef {import('./office/frame.js').Customer} Customer */

export const every = 0;

export const open = opensNewForm(add);

const listing = new Listing('callbacks');

/** @param {string[]} rest */
export async function load(...rest) {
  const customer = await customerOf(rest);
  return { customer, page: await listing.load('/callbacks', { customer: customer?.id }) };
}

const inputs = inputsOf('callbacks');

/** @type {(customer: string | undefined, hasPIN: boolean) => (import('../editor.js').Field | false)[]} */
const fields = (customer, hasPIN) => [
  accountField(customer,
    { says: 'It pays for both calls.' + (isOperator() ? ' Saving grants the phone the shared callback numbers.' : '') }),
  ...inputs.section('settings', i => i.path === 'pin' && {
    inputmode: 'numeric', pattern: '[0-9]{4,12}', ...hasPIN ? { label: 'New PIN', says: `${i.hint} Empty: unchanged.` } : {},
  }),
  hasPIN && checkbox('Remove the PIN', 'removePin'),
];

/** @param {Customer} [customer] */
async function add(customer) {
  const number = inputs.one('number', { maxlength: 64 });
  const saved = await editObject('New callback', [number, ...fields(customer?.id, false)], { account: await onlyAccount(customer?.id) },
    ({ number, ...values }) => put(path('callbacks', number), { ...values, keepPin: true }), 'Add');
  if (saved) toast(`Added ${telephone(saved.number)}.`);
}

/** @param {Callback} c */
const address = c => path('callbacks', '+' + c.number);

/** @param {Callback} c */
async function change(c) {
  const initial = { account: c.accountName, to: c.to && '+' + c.to };
  const saved = await editObject(`Edit ${telephone(c.number)}`, fields(c.customerId, c.pin), initial,
    ({ removePin, ...values }) => put(address(c), { ...values, keepPin: !removePin }));
  if (saved) toast('Saved.');
}

/** @param {Callback} c */
const actions = c => h('div', { class: 'actions' }, button('Edit', () => change(c)),
  button('Remove',
    () => removeObject(telephone(c.number), address(c) + query({ customer: c.customerId }), 'It is no longer called back.')));

/** @param {{page: import('../listing.js').Page<Callback>, customer?: Customer}} data */
export function draw({ page, customer }) {
  /** @type {import('../listing.js').Column<Callback>[]} */
  const columns = [
    ['Phone number', c => telephone(c.number)],
    ['Connects to', c => c.to ? telephone(c.to) : 'A number that the caller enters'],
    ['Callback numbers', c => c.granted ? 'Own and shared' : 'Own only'],
    ['PIN', c => c.pin ? 'Set' : 'None'],
    ['Account', c => c.accountName],
  ];
  if (isOperator() && !customer) columns.push(['Customer', c => c.customerName]);
  if (mayChange()) columns.push(['', actions]);
  const addButton = (/** @type {string} */ label) => mayChange() && button(label, () => add(customer), { class: 'main' });
  return [
    head(titleFor('Callbacks', customer),
      h('a', { href: '/callback' + query({ customer: customer?.id }), class: 'button' }, 'Callback page'),
      addButton('New callback')),
    tabs(officeTabs, 'callbacks', customer),
    listing.draw(page, columns, emptyList('A listed phone rings a callback number and hangs up. It is called back and connected, and ' +
      'the account pays for both calls.', addButton('Add the first phone'))),
  ];
}
