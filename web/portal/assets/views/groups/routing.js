// What the dialogs of all kinds of groups share.

import { edit, me, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { drawFields, editObject, readFields } from '../../editor.js';
import { t } from '../../i18n.js';
import { customerID, customerPicker, onlyName } from '../customers/common.js';
import { accountField, onlyAccount } from '../office/frame.js';
import { Directory } from './directory.js';
import { groupPath } from './kinds.js';

/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {import('./form.js').Group} Group */

/**
 * @typedef {object} Form
 * @property {string} title for a new group
 * @property {string} [verb] of its button
 * @property {(directory: Directory, customer: string) => Field[] | Promise<Field[]>} fields
 * @property {Values} values the initial ones
 * @property {(values: Values, send: (settings: Values) => Promise<Group>) => Promise<Group>} save
 */

const inputs = inputsOf('groups');

/** @type {(...fields: Field[]) => Field} */
export const sideBySide = (...fields) => ({
  draw: o => h('div', { class: 'pair' }, drawFields(fields, o)),
  read: form => readFields(fields, form),
});

/** askForCustomer is for an operator, whose lists of members and destinations depend on the customer. */
const askForCustomer = async () => await customerID(await onlyName('/customers')) ||
  editObject('Choose a customer', [customerPicker({ required: true })], {}, values => customerID(values.customer), 'Continue');

/**
 * showForm edits a group, or adds one if it has no id.
 * @param {Partial<Group>} group
 * @param {Form} form
 */
export async function showForm(group, form) {
  const customer = group.customerId ?? me.customerId ?? await askForCustomer();
  if (!customer) return false;
  const [directory, sole] = await Promise.all([Directory.of(customer), onlyAccount(customer)]);
  const fields = [
    sideBySide(inputs.one('name', { autocomplete: 'off' }),
      inputs.one('extension', { inputmode: 'numeric', pattern: '[0-9]{1,6}', says: t('Optional. Colleagues can dial it.') })),
    ...await form.fields(directory, customer),
    !sole && accountField(customer, { says: t('It pays for the calls of colleagues, and for those that are sent on to outside numbers.') }),
  ];
  const save = (/** @type {Values} */ { name, extension, account = sole, ...values }) => form.save({ account, ...values }, settings => {
    const body = { name, extension, account, ...settings };
    return group.id ? edit(path('groups', group.id), body) : post('/groups', body);
  });
  const title = group.name ? t('Edit {name}', { name: group.name }) : form.title;
  const saved = await editObject(title, fields, { ...group, ...form.values, account: group.accountName }, save, form.verb);
  if (!saved) return false;
  toast(t('Saved.'));
  if (!group.id) location.hash = groupPath(saved);
  return Boolean(group.id);
}
