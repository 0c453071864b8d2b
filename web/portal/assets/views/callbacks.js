// The phones that are called back, so that their calls are paid by an account.

import { path, put } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { t } from '../i18n.js';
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

const listing = new Listing(t('Search callbacks'));

/** @param {string[]} rest */
export async function load(...rest) {
  const customer = await customerOf(rest);
  return { customer, page: await listing.load('/callbacks', { customer: customer?.id }) };
}

const inputs = inputsOf('callbacks');

/** @type {(customer: string | undefined, hasPIN: boolean) => (import('../editor.js').Field | false)[]} */
const fields = (customer, hasPIN) => [
  accountField(customer,
    { says: t('It pays for both calls.') + (isOperator() ? ' Saving grants the phone the shared callback numbers.' : '') }),
  ...inputs.section('settings', i => i.path === 'pin' && {
    inputmode: 'numeric', pattern: '[0-9]{4,12}', title: t('4 to 12 digits.'),
    ...hasPIN ? { label: t('New PIN'), says: t(i.hint ?? '') + ' ' + t('Empty: unchanged.') } : {},
  }),
  hasPIN && checkbox(t('Remove the PIN'), 'removePin'),
];

/** @param {Customer} [customer] */
async function add(customer) {
  const number = inputs.one('number', { maxlength: 64 });
  const saved = await editObject(t('New callback'), [number, ...fields(customer?.id, false)],
    { account: await onlyAccount(customer?.id) },
    ({ number, ...values }) => put(path('callbacks', number), { ...values, keepPin: true }), t('Add'));
  if (saved) toast(t('Added {name}.', { name: telephone(saved.number) }));
}

/** @param {Callback} c */
const address = c => path('callbacks', '+' + c.number);

/** @param {Callback} c */
async function change(c) {
  const initial = { account: c.accountName, to: c.to && '+' + c.to };
  const saved = await editObject(t('Edit {name}', { name: telephone(c.number) }), fields(c.customerId, c.pin), initial,
    ({ removePin, ...values }) => put(address(c), { ...values, keepPin: !removePin }));
  if (saved) toast(t('Saved.'));
}

/** @param {Callback} c */
const actions = c => h('div', { class: 'actions' }, button(t('Edit'), () => change(c)),
  button(t('Remove'),
    () => removeObject(telephone(c.number), address(c) + query({ customer: c.customerId }), t('It is no longer called back.'))));

/** @param {{page: import('../listing.js').Page<Callback>, customer?: Customer}} data */
export function draw({ page, customer }) {
  /** @type {import('../listing.js').Column<Callback>[]} */
  const columns = [
    [t('Phone number'), c => telephone(c.number)],
    [t('Connects to'), c => c.to ? telephone(c.to) : t('A number that the caller enters')],
    [t('Callback numbers'), c => c.granted ? t('Own and shared') : t('Own only')],
    [t('PIN'), c => c.pin ? t('Set|state') : t('None')],
    [t('Account'), c => c.accountName],
  ];
  if (isOperator() && !customer) columns.push([t('Customer'), c => c.customerName]);
  if (mayChange()) columns.push(['', actions]);
  const addButton = (/** @type {string} */ label) => mayChange() && button(label, () => add(customer), { class: 'main' });
  return [
    head(titleFor(t('Callbacks'), customer),
      h('a', { href: '/callback' + query({ customer: customer?.id }), class: 'button' }, t('Callback page')),
      addButton(t('New callback'))),
    tabs(officeTabs, 'callbacks', customer),
    listing.draw(page, columns, emptyList(t('A listed phone rings a callback number and hangs up.') + ' ' +
      t('It is called back and connected, and the account pays for both calls.'), addButton(t('Add the first phone')))),
  ];
}
