// The dialogs that add a webhook and rotate its secret.

import { path, post } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { editObject, select } from '../editor.js';
import { tick } from '../forms.js';
import { customerID, customerPicker, isOperator } from './customers/common.js';
import { showSecret } from './secret.js';
import { FieldError } from '../fielderrors.js';

/** The types of store.EventTypes, by subject. */
const eventTypes = {
  [t('Accounts')]: ['account.low-balance', 'account.call-limit', 'balance.changed'],
  [t('Calls')]: ['call.started', 'call.answered', 'call.joined', 'call.ended', 'call.emergency'],
  [t('Conferences')]: ['conference.started', 'conference.changed', 'conference.ended', 'participant.joined', 'participant.changed',
    'participant.left', 'recording.started', 'recording.stopped'],
  [t('Phone system')]: ['queue.entered', 'queue.left', 'queue.dropped', 'presence.changed', 'application.error'],
};

/** @type {import('../editor.js').Field} */
const eventsField = {
  draw: o => Object.entries(eventTypes).map(([subject, types]) => h('fieldset', { class: 'options' }, h('legend', null, subject),
    types.map(type => tick(type, 'events', o.events.includes(type), { value: type })))),
  read: form => ({ events: form.getAll('events') }),
};

const showSigningSecret = (/** @type {string} */ secret) =>
  showSecret(t('Signing secret'), t('The receiver verifies the signature of each request with this secret.'), secret);

/** @param {string} [customerName] the default for an operator */
export async function addWebhook(customerName) {
  const fields = [
    isOperator() && customerPicker({ required: true }),
    ...inputsOf('webhooks').section('settings', i => i.path === 'url' && { type: 'url', placeholder: 'https://example.com/conclave' }),
    eventsField,
  ];
  const defaults = { customer: customerName, events: ['account.low-balance', 'account.call-limit'] };
  const added = await editObject(t('New webhook'), fields, defaults, async ({ customer, ...values }) => {
    if (values.events.length === 0) throw new FieldError('events', t('Choose at least one event.'));
    return post('/webhooks', { customerId: await customerID(customer), ...values });
  }, t('Add'));
  if (added) await showSigningSecret(added.secret);
}

/** @param {string} id of the webhook */
export async function rotateSecret(id) {
  const overlap = select(t('Old secret expires'), 'overlap',
    [['0', t('Now')], ['3600', t('In an hour')], ['86400', t('In a day')], ['604800', t('In a week')], ['2592000', t('In 30 days')]],
    { says: t('Until then, requests are signed with both secrets.') });
  const rotated = await editObject(t('Rotate the secret'), [overlap], { overlap: '86400' },
    values => post(path('webhooks', id, 'secrets'), { overlapSeconds: Number(values.overlap) }), t('Rotate'));
  if (rotated) await showSigningSecret(rotated.secret);
}
