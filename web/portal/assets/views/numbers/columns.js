import { path } from '../../api.js';
import { button, h, word } from '../../dom.js';
import { removeObject } from '../../editor.js';
import { t } from '../../i18n.js';
import { link } from '../../parts.js';
import { telephone } from '../../words.js';
import { customerLink, isOperator } from '../customers/common.js';
import { groupPath, kinds } from '../groups/kinds.js';
import { mayChange } from '../office/frame.js';
import { editNumber } from './form.js';
import { chooseDestination, mayLead } from './lead.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {import('../../listing.js').Column<Values>} Column */

/**
 * @param {Values} n
 * @returns {[name: unknown, detail?: unknown]}
 */
function destination(n) {
  const to = n.destination;
  if (n.roomId) return [link(path('rooms', n.roomId), n.roomName), t('Room')];
  if (n.applicationId) return [link(path('applications', n.applicationId), n.applicationName), t('Application')];
  if (to?.kind === 'none') return [word(t('Nobody: calls are refused'), 'warn')];
  if (to?.kind === 'user') return [link(path('users', to.id), to.name), isOperator() ? 'SIP user' : t('Employee')];
  if (to) return [link(groupPath(to), to.name), kinds[to.kind].name];
  if (n.forwarding) return [n.forwarding.contact.replace(/^tel:/, ''), t('Forwarding')];
  return n.callback ? [t('Callback')] : [t('Rooms, by access code'), isOperator() && `Code space ${n.codeSpace}`];
}

/** @param {Values} n */
function leadsTo(n) {
  const [name, detail] = destination(n);
  return h('div', { class: 'lines' }, name, detail && h('small', null, detail));
}

/** @param {Values} n */
const isShared = n => !n.customerId && !n.roomId;

/** @param {Values} n */
const actions = n => h('div', { class: 'actions end' },
  mayLead(n) && n.destination && button('Destination', () => chooseDestination(n)), button('Edit', () => editNumber(n)),
  button('Remove', () => removeObject(telephone(n.number), path('numbers', n.id),
    `New calls to it are refused${isShared(n) ? ', for all customers' : ''}. Live calls continue.`)));

/**
 * @param {boolean} withCustomer
 * @returns {Column[]}
 */
export const numberColumns = withCustomer => [
  ['Number', n => telephone(n.number)],
  ['Leads to', leadsTo],
  withCustomer ? ['Customer', n => isShared(n) ? 'Shared' : customerLink(n)] : ['Use', n => isShared(n) ? 'Shared' : 'Dedicated'],
  ['Language', n => n.languages?.join(', ') || n.language],
  ['', actions],
];

/** @param {Values} n */
function choice(n) {
  if (isShared(n)) return word(t('Shared with other customers'), 'soft');
  if (!mayLead(n)) return mayChange() && word(t('Set by your provider'), 'soft');
  const open = n.destination?.kind === 'none';
  return button(open ? t('Choose destination') : t('Change destination'), () => chooseDestination(n), { class: open && 'main' });
}

/** @type {Column[]} what a customer's own people see */
export const ownColumns = [
  [t('Number'), n => telephone(n.number)], [t('Leads to'), leadsTo], ['', n => h('div', { class: 'actions end' }, choice(n))],
];
