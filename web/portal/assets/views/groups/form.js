// The dialogs that add, edit and remove a ring group, a hunt group or a queue.

import { path, put } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { checkbox, drawFields, readFields, removeObject, section, select } from '../../editor.js';
import { t } from '../../i18n.js';
import { telephone } from '../../words.js';
import { queueRecording } from '../recordingsettings.js';
import { removeGreeting } from './greeting.js';
import { kinds, listOf } from './kinds.js';
import { MembersField } from './members.js';
import { showForm } from './routing.js';

/**
 * @typedef {object} Group
 * @property {string} id
 * @property {string} customerId
 * @property {string} [customerName]
 * @property {string} [accountName]
 * @property {string} name
 * @property {string} [extension]
 * @property {'ring' | 'queue' | 'hours' | 'menu'} kind
 * @property {'all' | 'order' | 'longest-idle'} strategy
 * @property {string[]} members
 * @property {number} [ringSeconds]
 * @property {string} [fallback]
 * @property {number} [maxWaitSeconds]
 * @property {number} [maxWaiting]
 * @property {number} [wrapUpSeconds]
 * @property {boolean} [announcePosition]
 * @property {boolean} [callback]
 * @property {boolean} [recordCalls]
 * @property {boolean} [fallbackWithoutAgents]
 * @property {import('./hours.js').HoursStatus} [now] only in a list
 * @property {import('./hours.js').Hours} [hours]
 * @property {import('./menu.js').Menu} [menu]
 */

/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */

/** @type {[kindAndStrategy: string, text: string][]} */
const types = [
  ['ring all', t('Ring group: all at once')],
  ['ring order', t('Hunt group: in order')],
  ['ring longest-idle', t('Hunt group: longest idle first')],
  ['queue longest-idle', t('Queue: longest idle first')],
  ['queue order', t('Queue: in order')],
  ['queue all', t('Queue: all at once')],
];

/** @param {Group} group */
const typeOf = group => `${group.kind} ${group.strategy}`;

/** @param {Group} group */
export const typeName = group => types.find(([type]) => type === typeOf(group))?.[1] ?? kinds[group.kind].name;

const inputs = inputsOf('groups');

/** @type {Record<string, number>} */
const queueDefaults = { maxWaitSeconds: 600, maxWaiting: 100 };

/** @type {(...fields: (Field | false)[]) => Field} */
const queueOnly = (...fields) => ({
  draw: group => h('div', { class: 'queue-only' }, drawFields(fields, group)),
  read: form => String(form.get('type')).startsWith('queue') ? readFields(fields, form) : {},
});

/**
 * @param {Partial<Group>} group
 * @param {string} type
 * @param {import('./members.js').Member[]} known the members that still exist
 */
function show(group, type, known) {
  const [title, verb] = type.startsWith('queue') ? [t('New queue'), t('Add queue')] : [t('New group'), t('Add group')];
  return showForm(group, {
    title, verb: group.id ? undefined : verb,
    values: { type, logIn: true },
    fields: async (directory, customer) => [
      select(t('Type'), 'type', types, { says: t('In a queue, callers hear music until a logged-in member is free.') }),
      await MembersField.of(customer, known),
      queueOnly(checkbox(t('Log new members in now'), 'logIn')),
      directory.field(t('If nobody answers, forward to'), 'fallback', { none: t('Nobody: the call ends') }),
      queueOnly(inputs.one('fallbackWithoutAgents'), queueRecording()),
      section(t('More settings'), ...inputs.section('ringing'),
        queueOnly(...inputs.section('queue', i => ({ placeholder: queueDefaults[i.path] })))),
    ],
    async save({ type: chosen, logIn, ...values }, send) {
      const [kind, strategy] = chosen.split(' '), saved = await send({ ...values, kind, strategy });
      const added = saved.members.filter(name => group.kind !== 'queue' || !group.members?.includes(name));
      if (logIn) await logInAgents(saved, added).catch(error => toast(error.message, true)); // the queue is saved all the same
      return saved;
    },
  });
}

/** @type {(queue: Group, names: string[]) => Promise<void>} */
async function logInAgents(queue, names) {
  for (const name of names) await put(path('groups', queue.id, 'agents', name), { loggedIn: true });
}

/** @type {(customer?: import('../office/frame.js').Customer, type?: string) => Promise<boolean>} */
export const addGroup = (customer, type = 'ring all') => show({ customerId: customer?.id, fallbackWithoutAgents: true }, type, []);

/** @type {(group: Group, known: import('./members.js').Member[]) => Promise<boolean>} */
export const editGroup = (group, known) => show(group, typeOf(group), known);

/**
 * @param {Group} group
 * @param {Values[]} numbers that lead to it
 */
export async function removeGroup(group, numbers) {
  const consequences = [
    t('Calls to it are refused from then on.'),
    numbers.length > 0 && t('That includes the calls to {numbers}.', { numbers: numbers.map(n => telephone(n.number)).join(', ') }),
    group.kind === 'queue' && t('Waiting callers are disconnected.'),
  ];
  if (!await removeObject(group.name, path('groups', group.id), consequences.filter(Boolean).join(' '))) return false;
  location.hash = path(listOf(group));
  await removeGreeting(group);
  return false;
}
