// The dialogs in which a customer chooses where its numbers lead.

import { all, get, path, put } from '../../api.js';
import { dialog, toast } from '../../dialogs.js';
import { button, h } from '../../dom.js';
import { editObject, select } from '../../editor.js';
import { tick } from '../../forms.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { link } from '../../parts.js';
import { localName } from '../../usernames.js';
import { telephone } from '../../words.js';
import { actionPanel } from '../customers/common.js';
import { Directory, groupedChoice } from '../groups/directory.js';
import { mayChange } from '../office/frame.js';

/** @typedef {import('../../editor.js').Values} Values */

/** @param {Values} n */
export const mayLead = n => mayChange() && Boolean(n.customerId || n.roomId) && !n.applicationId && !n.callback;

/**
 * payerOf returns nothing for a number that several accounts may pay for.
 * @param {Values} n
 * @returns {Promise<{customerId: string, accountId: string} | undefined>}
 */
async function payerOf({ roomId, customerId, forwarding }) {
  if (roomId) return get(path('rooms', roomId));
  if (forwarding) return { customerId, accountId: forwarding.account };
  const { items } = await get('/accounts' + query({ customer: customerId, limit: '2' }));
  return items.length === 1 ? { customerId, accountId: items[0].id } : undefined;
}

/** @type {(field: string, value: unknown) => string} the value of an option is the body of its request */
const option = (field, value) => JSON.stringify({ [field]: value });

/** @param {Values} n */
function chosen({ destination: to }) {
  if (!to || to.kind === 'none') return '';
  if (to.kind === 'user') return option('user', localName(to.id));
  return to.kind === 'room' ? option('room', to.id) : option('group', to.name);
}

/** @type {(n: Values, account: Values) => unknown} */
function callerIdField(n, { calls: { from } }) {
  if (from === n.number) return h('p', { class: 'soft' }, t('Your outside calls show this number.'));
  const says = from ? t('They now show {number}.', { number: telephone(from) }) : t('Without a number, they are anonymous.');
  return tick(t('Show this number on outside calls'), 'callerId', !from && Boolean(n.forwarding), { says });
}

/** @param {Values} n */
export async function chooseDestination(n) {
  const payer = await payerOf(n);
  if (!payer) throw new Error(t('Only your provider can change this number.'));
  const [directory, rooms, account] = await Promise.all([Directory.of(payer.customerId),
    all('/rooms' + query({ customer: payer.customerId })), get(path('accounts', payer.accountId))]);
  const own = rooms.filter(room => room.accountId === payer.accountId);
  const sections = [
    ...directory.sections.filter(s => s.kind !== 'mailbox'),
    { title: t('Rooms, without an access code'), kind: 'room', entries: own.map(room => ({ value: room.id, text: room.name })) },
  ].map(s => ({ ...s, entries: s.entries.map(e => ({ ...e, value: option(s.kind, e.value) })) }));
  const options = { first: [['', t('Choose…')]], sections, last: [[option('none', true), t('Nobody: calls are refused')]] };
  const says = sections.some(s => s.entries.length > 0) ? t('New calls go there at once.') : t('Add an employee, a menu or a room first.');
  const saved = await dialog(telephone(n.number), [
    groupedChoice(t('Calls go to'), 'destination', chosen(n), options, { required: true, says, 'data-field': 'user group room' }),
    own.length < rooms.length && h('small', null, t('Only the rooms of the account that pays for this number are listed.')),
    callerIdField(n, account),
    !n.destination && h('p', { class: 'warn' }, t('Only your provider can restore the present destination.')),
  ], t('Save'), false, (/** @type {FormData} */ form) =>
    put(path('numbers', n.id, 'destination'), { ...JSON.parse(String(form.get('destination'))), callerId: form.has('callerId') }));
  if (saved) toast(t('Saved.'));
}

/** @type {(target: string, destination: Values, numbers: Values[]) => Promise<unknown>} */
export function chooseNumber(target, destination, numbers) {
  const label = (/** @type {Values} */ { number, destination: { name } }) =>
    name ? t('{number}, now to {name}', { number: telephone(number), name }) : telephone(number);
  return editObject(t('Lead a number to {name}', { name: target }), [select(t('Number'), 'id', numbers.map(n => [n.id, label(n)]))],
    numbers.find(n => n.destination.kind === 'none') ?? {}, ({ id }) => put(path('numbers', id, 'destination'), destination));
}

/**
 * numbersPanel shows the numbers that lead to a group.
 * @param {Values} group
 * @param {Values[]} numbers of its customer
 * @param {() => void} changed
 */
export function numbersPanel(group, numbers, changed) {
  const here = numbers.filter(n => n.groupId === group.id);
  const others = numbers.filter(n => mayLead(n) && n.destination && n.groupId !== group.id);
  const lead = () => chooseNumber(group.name, { group: group.id }, others).then(changed);
  return actionPanel(t('Numbers'), others.length > 0 ? button(t('Lead a number here'), lead)
    : link('/numbers', t('All numbers')),
  h('p', { class: here.length === 0 && 'soft' }, here.map(n => telephone(n.number)).join(', ') || t('No number leads here directly.')));
}
