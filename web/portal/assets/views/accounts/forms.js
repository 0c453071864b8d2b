// The dialogs that add an account and change its settings.

import { edit, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { editObject, filled, section } from '../../editor.js';
import { changed } from '../../forms.js';
import { telephone } from '../../words.js';
import { customerPicker, goTo, onlyName } from '../customers/common.js';

/** @typedef {import('../../editor.js').Values} Values */

const inputs = inputsOf('accounts');

/** addAccount opens the new account's page, unless the form was opened for one customer. */
export async function addAccount(customerName = '') {
  const [customer, tariffId] = await Promise.all([customerName || onlyName('/customers'), onlyName('/tariffs')]);
  const fields = [
    inputs.one('name'), !customerName && customerPicker({ required: true }), inputs.one('tariffId'), inputs.one('openingBalance'),
    inputs.one('creditLimit'), section('More settings', inputs.one('productId'), inputs.one('maxParticipants'), inputs.one('blocked')),
  ];
  const added = await editObject(customerName ? `New account for ${customerName}` : 'New account', fields, { customer, tariffId },
    ({ customer: customerId = customerName, ...values }) => post('/accounts', filled({ customerId, ...values })), 'Add');
  if (!added) return;
  toast(`Added ${added.name}.`);
  return customerName ? undefined : goTo('accounts', added.id);
}

/** @param {Values} a */
export async function editSettings(a) {
  const fields = [
    ...inputs.section('settings', i => i.path === 'tariffId' && { says: `It must be in ${a.currency}. Live calls keep their prices.` }),
    inputs.one('blocked'), section('More settings', ...inputs.section('more')),
  ];
  const old = { lowBalance: '', offlineCredit: '', ...a, tariffId: a.tariffName, productId: a.productName ?? '' };
  // Only the differences are sent, so that the form does not undo what somebody else has changed meanwhile.
  const save = (/** @type {Values} */ values) =>
    edit(path('accounts', a.id), changed(old, { ...values, creditLimit: values.creditLimit || '0' }) ?? {});
  if (await editObject(`Edit ${a.name}`, fields, old, save)) toast('Saved.');
}

/** @param {Values} a */
export async function editCallLimits(a) {
  const fields = inputs.section('calls', i => i.kind === 'money' && { label: `${i.label} (${a.currency})` });
  const to = a.calls.to.map((/** @type {string} */ prefix) => prefix === '*' ? prefix : '+' + prefix);
  const old = { ...a.calls, to, from: telephone(a.calls.from ?? '') };
  const save = (/** @type {Values} */ values) => edit(path('accounts', a.id), { calls: changed(old, values) });
  if (await editObject(`Outbound calls of ${a.name}`, fields, old, save)) toast('Saved.');
}
