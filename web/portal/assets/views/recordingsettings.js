// Whose phone calls are recorded: a customer's settings, and the inputs in the forms of employees and queues.

import { edit, get, me, path } from '../api.js';
import { ask, toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { checkbox, editObject, integer, select } from '../editor.js';
import { t } from '../i18n.js';
import { facts } from '../parts.js';
import { actionPanel, isOperator } from './customers/common.js';

/** @typedef {{customerId: string, customerName: string, recording: {allowed: boolean, announce: boolean, retentionDays: number}}} Office */
/** @typedef {import('../editor.js').Field} Field */

const notAllowed = t('Your provider has not allowed call recording yet. Ask them to turn it on.');

/**
 * loadSettings returns nothing for a user who cannot change them, and if they cannot be read: the page's other parts do not need them.
 * @param {string} [customer] for an operator
 * @returns {Promise<Office | undefined>}
 */
export async function loadSettings(customer) {
  const id = isOperator() ? customer : me.role === 'customer' && (me.customerId ?? (await get('/session')).customerId);
  return id ? get(path('customers', id, 'office')).catch(() => undefined) : undefined;
}

/** @type {(office: Office, recording: object) => Promise<unknown>} */
const save = (office, recording) => edit(path('customers', office.customerId, 'office'), { recording });

/** @param {Office} [office] */
export function settingsPanel(office) {
  if (!office) return null;
  const { allowed, announce, retentionDays } = office.recording;
  const actions = h('div', { class: 'actions' }, allowed && button(t('Recording settings'), () => change(office)),
    isOperator() && button(allowed ? 'Forbid recording' : 'Allow recording', () => togglePermission(office)));
  const refusal = isOperator() ? 'This customer’s users and queues cannot record phone calls.' : notAllowed;
  return actionPanel(t('Call recording'), actions, !allowed ? h('p', { class: 'soft' }, refusal) : [
    facts([
      [t('Announcement'), announce ? t('Both parties hear it') : t('Off')],
      [t('Recordings are kept'), retentionDays ? t('{count} days', { count: retentionDays }) : t('As the provider has set')],
    ]),
    h('p', { class: 'soft' }, t('Employees press Record during a call.'), ' ',
      t('To record all calls, open an employee’s phone settings, or edit a queue.')),
  ]);
}

/** @param {Office} office */
async function togglePermission(office) {
  const allowed = !office.recording.allowed, name = office.customerName;
  if (!allowed && !await ask(`Forbid ${name} to record calls?`, 'Running recordings stop. Finished ones are kept.', 'Forbid', true)) return;
  await save(office, { allowed });
  toast(allowed ? `${name} may record calls.` : `${name} may not record calls.`);
}

/** @param {Office} office */
async function change(office) {
  const fields = [
    checkbox(t('Announce the recording to both parties'), 'announce', { says: t('Many countries require that by law.') }),
    integer(t('Delete recordings after this many days'), 'retentionDays',
      { max: 36525, says: t('It applies to later calls. Empty: as the provider has set.') }),
  ];
  if (await editObject(t('Recording settings'), fields, office.recording, values => save(office, values))) toast(t('Saved.'));
}

/**
 * withPermission adds a note to a field if the manager's company may not record.
 * @param {Field} field
 * @returns {Field}
 */
const withPermission = field => ({
  draw(object) {
    const note = h('p', { class: 'soft recording-note', hidden: true, own: true }, notAllowed);
    loadSettings().then(office => { note.hidden = office?.recording.allowed !== false; }, () => {}); // saving says so too
    return [field.draw(object), note];
  },
  read: field.read,
});

const forOperator = () => isOperator() ? { says: 'It takes effect if you allow recording on the customer’s page.' } : {};

export const userRecording = () => withPermission(select(t('Record calls'), 'recordCalls',
  [['', t('When the employee presses Record')], ['always', t('Always')], ['off', t('No Record button')]], forOperator()));

export const queueRecording = () => withPermission(checkbox(t('Record all calls'), 'recordCalls', forOperator()));
