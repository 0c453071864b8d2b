// API tokens. The addresses are #/tokens and #/tokens/new.

import { edit, path, post } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { multiPicker, variants } from '../choices.js';
import { toast } from '../dialogs.js';
import { button, h, time, word } from '../dom.js';
import { editObject, filled, removeObject, text } from '../editor.js';
import { changed } from '../forms.js';
import { Listing } from '../listing.js';
import { head, link } from '../parts.js';
import { tables } from '../tables.js';
import { count, day } from '../words.js';
import { addOnOpen, customerID, customerLink, customerPicker } from './customers/common.js';
import { showSecret } from './secret.js';
import { FieldError } from '../fielderrors.js';

/** @typedef {import('../editor.js').Values} Values */

export const every = 0;
export const open = addOnOpen('tokens', add);

const listing = new Listing('Search tokens');

const inputs = inputsOf('tokens');
const nameField = inputs.one('name', { pattern: '[\\p{L}\\p{N}][\\p{L}\\p{N} ._@\\-]*', title: 'Letters, digits, spaces and . _ @ -' });
const customerField = customerPicker({ required: true });
const customersField = multiPicker('Customers', 'customers', { path: '/customers' });

/** @type {import('../choices.js').Variant[]} */
const roles = [
  { value: 'customer', text: 'Customer', says: 'Full access to one customer.', fields: [customerField] },
  { value: 'readonly', text: 'Read-only', says: 'Read access to one customer, without moderator codes.', fields: [customerField] },
  { value: 'account', text: 'Account', says: 'The calls, conferences and usage of one account.', fields: [inputs.one('account')] },
  { value: 'reseller', text: 'Reseller', says: 'Manages several customers, including their balances.', fields: [customersField] },
  { value: 'operator', text: 'Operator', says: 'Full access to everything.', fields: [] },
];

export const load = () => listing.load('/tokens');

/** @param {import('../listing.js').Page<Values>} page */
export const draw = page => [
  head('API tokens', button('New token', add, { class: 'main' })),
  listing.draw(page, [
    ['Name', t => t.name],
    ['Role', t => roles.find(r => r.value === t.role)?.text ?? t.role],
    ['Access to', scope],
    ['Created', t => time(t.createdAt)],
    ['Expires', expiry],
    ['', t => h('div', { class: 'actions end' }, button('Edit', () => change(t)),
      t.role === 'reseller' && button('Ceiling', () => changeCeiling(t)),
      button('Remove', () => removeObject(t.name, path('tokens', t.id), 'Programs that use it lose access. This cannot be undone.')))],
  ], ['A token lets a program use the API. ', link('/tokens/new', 'Add the first token'), '.']),
];

/** @param {Values} t */
function scope(t) {
  if (t.accountId) return link(path('accounts', t.accountId), t.accountName);
  if (t.customerNames) return t.customerNames.length > 3 ? count(t.customerNames.length, 'customer') : t.customerNames.join(', ');
  return customerLink(t) ?? 'Everything';
}

/** @param {Values} t */
function expiry({ expiresAt }) {
  if (!expiresAt) return 'Never';
  return new Date(expiresAt) <= new Date() ? word('Expired', 'bad') : day(expiresAt);
}

/** endOfDay returns the last second of a date in the browser's time zone, or undefined for no date. */
const endOfDay = (date = '') => date ? new Date(date + 'T23:59:59').toISOString() : undefined;

/** @param {string} instant */
function localDate(instant) {
  const at = new Date(instant);
  return new Date(at.getTime() - at.getTimezoneOffset() * 60000).toISOString().slice(0, 10);
}

/** @param {boolean} required the API cannot clear an expiry */
const lastDayField = required =>
  text('Valid through', 'lastDay', { type: 'date', required, says: required ? '' : 'Empty: it never expires.' });

/** @param {Values} values */
function checkCustomers({ customers }) {
  if (customers?.length === 0) throw new FieldError('customers', 'Choose at least one customer.');
}

async function add() {
  const fields = [nameField, variants('Role', 'role', roles), lastDayField(false)];
  const added = await editObject('New token', fields, {}, async ({ customer, lastDay, ...values }) => {
    checkCustomers(values);
    return post('/tokens', { ...values, customerId: await customerID(customer), expiresAt: endOfDay(lastDay) });
  }, 'Add');
  if (added) await showSecret(`Token ${added.name}`, 'Programs send this secret as a bearer token.', added.secret);
}

/** @param {Values} t */
async function change(t) {
  const old = { name: t.name, customers: t.customerNames, lastDay: t.expiresAt ? localDate(t.expiresAt) : '' };
  const fields = [nameField, t.role === 'reseller' && customersField, lastDayField(Boolean(t.expiresAt))];
  const saved = await editObject(`Edit ${t.name}`, fields, old, values => {
    checkCustomers(values);
    const { lastDay, ...rest } = /** @type {Values} */ (changed(old, values) ?? {});
    return edit(path('tokens', t.id), { ...rest, expiresAt: endOfDay(lastDay) });
  });
  if (saved) toast('Saved.');
}

/**
 * ceilingField tells an empty number from 0, which is a ceiling too. It leaves out empty values.
 * @param {import('../tables.js').Input} input
 * @returns {import('../editor.js').Field}
 */
function ceilingField(input) {
  const name = input.path.slice('ceiling.'.length), whole = input.kind === 'int' || input.kind === 'duration';
  const field = whole ? text(input.label, name, { pattern: '[0-9]{1,9}', inputmode: 'numeric', says: input.hint })
    : inputs.one(input.path);
  return {
    draw: field.draw,
    read(form) {
      const values = filled(field.read(form));
      return whole && name in values ? { [name]: Number(values[name]) } : values;
    },
  };
}

/** @param {Values} t a reseller's token */
async function changeCeiling(t) {
  const fields = tables.tokens.filter(i => i.section === 'ceiling').map(ceilingField);
  const old = { ...t.ceiling, to: t.ceiling?.to?.map((/** @type {string} */ prefix) => prefix === '*' ? prefix : '+' + prefix) ?? [] };
  const save = (/** @type {Values} */ ceiling) => edit(path('tokens', t.id), { ceiling });
  if (await editObject(`Highest limits that ${t.name} may set`, fields, old, save)) toast('Saved.');
}
