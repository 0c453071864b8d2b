// The dialogs that add, edit and remove a ring group, a hunt group or a queue.

import { edit, get, me, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { drawFields, editObject, filled, readFields, removeObject, select } from '../../editor.js';
import { accountField, onlyAccount } from '../office/frame.js';
import { MembersField } from './members.js';
import { removeGreeting } from './menu.js';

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
 * @property {import('./hours.js').Hours} [hours]
 * @property {import('./menu.js').Menu} [menu]
 */

/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */

/** @type {[kindAndStrategy: string, text: string][]} */
const types = [
  ['ring all', 'Ring group: all at once'],
  ['ring order', 'Hunt group: in order'],
  ['ring longest-idle', 'Hunt group: longest idle first'],
  ['queue longest-idle', 'Queue: longest idle first'],
  ['queue order', 'Queue: in order'],
  ['queue all', 'Queue: all at once'],
];

/** @param {Group} group */
const typeOf = group => `${group.kind} ${group.strategy}`;

/** @param {Group} group */
export const typeName = group => types.find(([type]) => type === typeOf(group))?.[1] ?? (group.hours ? 'Opening hours' : 'Menu');

const inputs = inputsOf('groups');

/** @type {Record<string, number>} */
const queueDefaults = { maxWaitSeconds: 600, maxWaiting: 100 };

const queueSettings = () => inputs.section('queue', i => ({ placeholder: queueDefaults[i.path] }));

/** @type {Field} */
const queueFields = {
  draw: group => h('div', { class: 'queue-only' }, drawFields(queueSettings(), group)),
  read: form => String(form.get('type')).startsWith('queue') ? readFields(queueSettings(), form) : {},
};

/** @type {(members: MembersField, customer?: string) => Field[]} */
function fields(members, customer) {
  const onchange = async (/** @type {{target: HTMLInputElement}} */ { target }) => {
    const account = await get(path('accounts', target.value.trim())).catch(() => {}); // saving reports a wrong name
    await members.offerUsersOf(account?.customerId);
  };
  return [
    inputs.one('name', { autocomplete: 'off' }),
    inputs.one('extension', { inputmode: 'numeric', pattern: '[0-9]{1,6}' }),
    select('Type', 'type', types, { says: 'In a queue, callers hear music until a logged-in member is free.' }),
    accountField(customer, { says: 'It pays for the group’s calls.', onchange: customer ? undefined : onchange }),
    members,
    ...inputs.section('ringing'),
    queueFields,
    inputs.one('fallback'),
  ];
}

/** @type {(values: Values) => Values} */
function request({ type, ...values }) {
  const [kind, strategy] = type.split(' ');
  return { ...values, kind, strategy };
}

/**
 * @param {import('../office/frame.js').Customer} [customer]
 * @param {string} [type]
 */
export async function addGroup(customer, type = 'ring all') {
  const id = customer?.id ?? me.customerId, members = new MembersField([]), account = await onlyAccount(id);
  await members.offerUsersOf(id ?? (account && (await get(path('accounts', account))).customerId));
  const group = await editObject('New group', fields(members, id), { type, account },
    values => post('/groups', filled(request(values))), 'Add group');
  if (!group) return false;
  toast(`Added ${group.name}.`);
  location.hash = path('groups', group.id);
  return false;
}

/**
 * @param {Group} group
 * @param {import('./members.js').Member[]} known the members that still exist
 */
export async function editGroup(group, known) {
  const members = new MembersField(known);
  await members.offerUsersOf(group.customerId);
  const saved = await editObject(`Edit ${group.name}`, fields(members, group.customerId),
    { ...group, type: typeOf(group), account: group.accountName }, values => edit(path('groups', group.id), request(values)));
  if (saved) toast('Saved.');
}

/** @param {Group} group */
export async function removeGroup(group) {
  const consequence = 'Calls to it are refused from then on.' + (group.kind === 'queue' ? ' Waiting callers are disconnected.' : '');
  if (!await removeObject(group.name, path('groups', group.id), consequence)) return false;
  location.hash = '/groups';
  await removeGreeting(group);
  return false;
}
