// The dialogs that add an account and change its settings.

import { edit, path, post } from '../../api.js';
import { toast } from '../../dialogs.js';
import { amount, checkbox, editObject, filled, integer, list, picker, section, text } from '../../editor.js';
import { changed } from '../../forms.js';
import { telephone } from '../../words.js';
import { customerPicker, goTo, onlyName } from '../customers/common.js';

/** @typedef {import('../../editor.js').Values} Values */

const name = text('Name', 'name', { required: true, maxlength: 255 });
const tariff = (/** @type {string} */ says) => picker('Tariff', 'tariffId', { path: '/tariffs' }, { required: true, says });
const product = picker('Product', 'productId', { path: '/products' }, { says: 'Optional. Its tariffs take precedence.' });
const creditLimit = amount('Credit limit', 'creditLimit', { says: 'How far below zero the balance may go. Empty: prepaid.' });
const participants = integer('Participant limit', 'maxParticipants', { says: 'At once, in all its conferences. Empty: no limit.' });
const blocked = checkbox('Blocked', 'blocked', { says: 'New calls are refused, and live calls get no further funds.' });

/** addAccount opens the new account's page, unless the form was opened for one customer. */
export async function addAccount(customerName = '') {
  const [customer, tariffId] = await Promise.all([customerName || onlyName('/customers'), onlyName('/tariffs')]);
  const fields = [
    name, !customerName && customerPicker({ required: true }), tariff('It sets the prices and the currency.'),
    amount('Opening balance', 'openingBalance'), creditLimit, section('More settings', product, participants, blocked),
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
    name, tariff(`It must be in ${a.currency}. Live calls keep their prices.`), product, creditLimit, participants,
    integer('Inbound call limit', 'maxInboundCalls', { says: 'Calls at once from outside the customer. Empty: no limit.' }),
    integer('Longest call in seconds', 'maxCallSeconds', { says: 'A call is then ended. Empty: no limit.' }),
    checkbox('Allow video', 'video', { says: 'In its rooms and two-party calls.' }),
    integer('Video participant limit', 'maxVideoParticipants', { says: 'Those who send or receive video at once. Empty: no limit.' }),
    checkbox('Allow ad-hoc conferences', 'adHocConferences', { says: 'Conferences without a room, made from live calls.' }), blocked,
    section('More settings',
      amount('Low balance alert', 'lowBalance', { says: 'Webhooks are notified when the balance falls below it. Empty: off.' }),
      amount('Offline credit', 'offlineCredit', { says: 'What it may spend per site during a database outage. Empty: the default.' })),
  ];
  const old = { lowBalance: '', offlineCredit: '', ...a, tariffId: a.tariffName, productId: a.productName ?? '' };
  // Only the differences are sent, so that the form does not undo what somebody else has changed meanwhile.
  const save = (/** @type {Values} */ values) =>
    edit(path('accounts', a.id), changed(old, { ...values, creditLimit: values.creditLimit || '0' }) ?? {});
  if (await editObject(`Edit ${a.name}`, fields, old, save)) toast('Saved.');
}

/** @param {Values} a */
export async function editCallLimits(a) {
  const fields = [
    list('Destinations', 'to', { says: 'Prefixes with the country code, such as +49, one per line. * allows all. ' +
      'Empty: domestic numbers except premium-rate ones, or none if no country is configured.' }),
    amount(`Maximum price per minute (${a.currency})`, 'perMinute', { required: true }),
    integer('Concurrent calls', 'atOnce', { says: 'Empty: no outbound calls.' }),
    amount(`Daily spending limit (${a.currency})`, 'aDay', { required: true, says: 'A day begins at midnight UTC.' }),
    text('Caller ID', 'from', { type: 'tel', maxlength: 64, says: 'Empty: an access number.' }),
  ];
  const to = a.calls.to.map((/** @type {string} */ prefix) => prefix === '*' ? prefix : '+' + prefix);
  const old = { ...a.calls, to, from: telephone(a.calls.from ?? '') };
  const save = (/** @type {Values} */ values) => edit(path('accounts', a.id), { calls: changed(old, values) });
  if (await editObject(`Outbound calls of ${a.name}`, fields, old, save)) toast('Saved.');
}
