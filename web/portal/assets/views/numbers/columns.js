import { path } from '../../api.js';
import { button, h } from '../../dom.js';
import { removeObject } from '../../editor.js';
import { link } from '../../parts.js';
import { telephone } from '../../words.js';
import { customerLink, isOperator } from '../customers/common.js';
import { editNumber } from './form.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {import('../../listing.js').Column<Values>} Column */

/**
 * @param {Values} n
 * @returns {[kind: string, detail: unknown]}
 */
function destination(n) {
  if (n.roomId) return ['Room', link(path('rooms', n.roomId), n.roomName)];
  if (n.applicationId) return ['Application', link(path('applications', n.applicationId), n.applicationName)];
  if (n.groupId) return ['Call group', link(path('groups', n.groupId), n.groupName)];
  if (n.forwarding) return ['Forwarding', n.forwarding.contact.replace(/^tel:/, '')];
  return n.callback ? ['Callback', ''] : ['Rooms, by access code', `Code space ${n.codeSpace}`];
}

/** @param {Values} n */
function leadsTo(n) {
  const [kind, detail] = destination(n);
  return h('div', { class: 'lines' }, kind, detail && h('small', null, detail));
}

/** @param {Values} n */
const isShared = n => !n.customerId && !n.roomId;

/** @param {Values} n */
const actions = n => h('div', { class: 'actions end' }, button('Edit', () => editNumber(n)),
  button('Remove', () => removeObject(telephone(n.number), path('numbers', n.id),
    `New calls to it are refused${isShared(n) ? ', for all customers' : ''}. Live calls continue.`)));

/**
 * @param {boolean} withCustomer
 * @returns {Column[]}
 */
export function numberColumns(withCustomer) {
  /** @type {(Column | false)[]} */
  const columns = [
    ['Number', n => telephone(n.number)],
    ['Leads to', leadsTo],
    withCustomer ? ['Customer', n => isShared(n) ? 'Shared' : customerLink(n)] : ['Use', n => isShared(n) ? 'Shared' : 'Dedicated'],
    ['Language', n => n.languages?.join(', ') || n.language],
    isOperator() && ['', actions],
  ];
  return columns.filter(column => column !== false);
}
