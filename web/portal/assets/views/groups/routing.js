// What the dialogs of opening hours and menus share: the fields of any group, and destinations.

import { all, edit, get, me, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { drawFields, editObject, readFields, text } from '../../editor.js';
import { query } from '../../listing.js';
import { localName } from '../../usernames.js';
import { accountField, onlyAccount, userLabel } from '../office/frame.js';

/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */

/**
 * @typedef {object} Form
 * @property {string} noun
 * @property {Field[]} fields
 * @property {Values} values the initial ones
 * @property {(values: Values, send: (settings: Values) => Promise<Values>) => Promise<Values>} save
 */

const inputs = inputsOf('groups');

/** suggestsDestinations are the attributes of an input in a dialog of showForm. */
export const suggestsDestinations = { list: 'destinations', autocomplete: 'off' };

/** @type {(label: string, name: string, attributes?: import('../../editor.js').Attributes) => Field} */
export const destination = (label, name, attributes) => text(label, name, { ...suggestsDestinations, maxlength: 128, ...attributes });

/** @type {(...fields: Field[]) => Field} */
export const sideBySide = (...fields) => ({
  draw: o => h('div', { class: 'pair' }, drawFields(fields, o)),
  read: form => readFields(fields, form),
});

/**
 * featureCode returns '' for a feature that the customer has turned off.
 * @type {(customer: string, feature: string) => Promise<string>}
 */
export const featureCode = async (customer, feature) =>
  (await get(path('customers', customer, 'office'))).codes.find((/** @type {Values} */ c) => c.feature === feature)?.code ?? '';

/**
 * suggestions returns the options for a customer's groups, users and mailboxes.
 * @param {string} customer
 */
async function suggestions(customer) {
  const [groups, users, mailbox] = await Promise.all([
    all('/groups' + query({ customer })), all('/sip-users' + query({ customer })), featureCode(customer, 'leave-message'),
  ]);
  return [
    groups.map(group => h('option', { value: group.name })),
    users.map(user => h('option', { value: localName(user.username) }, userLabel(user))),
    mailbox && users.map(user => h('option', { value: mailbox + localName(user.username) }, `Mailbox of ${userLabel(user)}`)),
  ];
}

/**
 * showForm edits a group, or adds one if it has no id.
 * @param {Partial<import('./form.js').Group>} group
 * @param {Form} form
 */
export async function showForm(group, form) {
  const customer = group.customerId ?? me.customerId, options = customer && await suggestions(customer);
  const fields = [
    sideBySide(inputs.one('name', { autocomplete: 'off' }),
      inputs.one('extension', { inputmode: 'numeric', pattern: '[0-9]{1,6}', says: undefined })),
    ...form.fields,
    accountField(customer, { says: 'It pays for the calls that are sent on to outside numbers.' }),
    { draw: () => h('datalist', { id: 'destinations' }, options), read: () => ({}) },
  ];
  const save = (/** @type {Values} */ values) => form.save(values, settings => {
    const body = { name: values.name, extension: values.extension, account: values.account, ...settings };
    return group.id ? edit(path('groups', group.id), body) : post('/groups', body);
  });
  const initial = { ...group, ...form.values, account: group.accountName ?? await onlyAccount(customer) };
  const saved = await editObject(group.id ? `Edit ${group.name}` : `New ${form.noun}`, fields, initial, save);
  if (!saved) return false;
  toast('Saved.');
  location.hash = path('groups', saved.id);
  return Boolean(group.id);
}
