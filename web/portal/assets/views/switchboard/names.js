// How the switchboard writes people and their states.

import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { displayName, localName } from '../../usernames.js';
import { telephone } from '../../words.js';

/** @typedef {import('./board.js').Board} Board */
/** @typedef {import('./board.js').Colleague} Colleague */

/** @type {Record<string, string>} */
const statuses = {
  offline: t('Offline'), available: t('Available'), away: t('Away'), busy: t('Busy'),
  'on-the-phone': t('On the phone'), 'do-not-disturb': t('Do not disturb'),
};

/** @type {Record<string, string>} */
const agentStatuses = {
  'logged-out': t('logged out'),
  'do-not-disturb': t('do not disturb'),
  busy: t('busy'),
  'wrap-up': t('wrap up'),
  idle: t('idle'),
};

/** @param {string} status */
export const agentStatus = status => agentStatuses[status] ?? status;

/**
 * @param {Board} board
 * @param {string} address a user name, an extension or a number
 */
export function nameOf(board, address) {
  if (!address || address === 'anonymous') return t('Number withheld');
  const colleague = board.colleagues.get(address) ??
    [...board.colleagues.values()].find(c => c.extension === address || localName(c.username) === address);
  if (colleague) return displayName(colleague);
  return board.groups.find(group => group.extension === address)?.name ?? telephone(address);
}

/**
 * @param {Board} board
 * @param {import('./conversations.js').Call} call
 */
export const partyOf = (board, call) => nameOf(board, call.user || (call.direction === 'in' ? call.from : call.to));

/** @param {Board} board */
export const colleaguesByName = board => [...board.colleagues.values()]
  .sort((a, b) => (a.name || a.username).localeCompare(b.name || b.username));

/**
 * A colleague's initials with a lamp, name, extension and status. A group has its kind as the status, and no lamp.
 * @param {Colleague} colleague
 */
export function badge({ username, name = localName(username), extension, status, note }) {
  const initials = name.split(/[^\p{L}\p{N}]+/u).filter(Boolean).slice(0, 2).map(word => [...word][0].toUpperCase()).join('');
  return h('span', { class: 'person' },
    h('span', { class: status in statuses ? `face lamp ${status}` : 'face', 'aria-hidden': 'true' }, initials),
    h('span', null, name, h('small', null, [extension, statuses[status] ?? status, note].filter(Boolean).join(' · '))));
}

/**
 * The time since an instant, as on a phone's display: 4:07.
 * @param {string} since
 */
export function stopwatch(since) {
  const seconds = Math.max(0, Math.floor((Date.now() - Date.parse(since)) / 1000));
  return h('span', { class: 'stopwatch' }, `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`);
}
