// The live state of a group: its members, and the callers of a queue.

import { get, path, put } from '../../api.js';
import { button, h, table, word } from '../../dom.js';
import { t } from '../../i18n.js';
import { number, telephone } from '../../words.js';
import { mayChange, userLabel } from '../office/frame.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {import('./members.js').Member & {loggedIn: boolean, offline?: boolean, status: keyof typeof states}} Agent */
/** @typedef {{callId: string, number?: string, name?: string, since: string, ringing: boolean, callback?: boolean}} Caller */
/** @typedef {import('./holidays.js').Holiday} Holiday */
/** @typedef {{members: Agent[], waiting: Caller[], hours?: import('./hours.js').HoursStatus, holidays?: Holiday[]}} Status */

const states = {
  idle: [t('Idle'), 'good'], busy: [t('On a call'), 'bad'], 'wrap-up': [t('Wrap-up'), 'warn'],
  'do-not-disturb': [t('Do not disturb'), 'warn'], 'logged-out': [t('Logged out'), 'soft'], offline: [t('Offline'), 'soft'],
};

/** @param {Agent} agent */
const stateOf = agent => agent.offline && agent.status === 'idle' ? 'offline' : agent.status;

const listedCallers = 20;

/**
 * loadStatus returns undefined for a group that the node's replica lacks, because it was just added or removed.
 * @param {string} id
 * @returns {Promise<Status | undefined>}
 */
export const loadStatus = id => get(path('groups', id, 'status')).catch(error => {
  if (error.status !== 404) throw error;
});

/** @param {number} seconds */
export const stopwatch = seconds => `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;

/** @param {Caller} caller */
const waited = caller => stopwatch(Math.max(0, Math.floor((Date.now() - Date.parse(caller.since)) / 1000)));

/** @param {[label: string, value: string, className?: string | false][]} list */
export const figures = list => h('dl', { class: 'wall-figures' },
  list.map(([label, value, className]) => h('div', null, h('dt', null, label), h('dd', { class: className }, value))));

/** @param {Status} status */
export function queueFigures({ members, waiting }) {
  const agents = (/** @type {string} */ state) => members.filter(agent => stateOf(agent) === state).length;
  const unattended = waiting.length > 0 && !members.some(agent => agent.loggedIn);
  return [
    figures([
      [t('Waiting'), number(waiting.length), waiting.length > 0 && 'warn'],
      [t('Longest wait'), waiting.length ? waited(waiting[0]) : '0:00'],
      [t('Agents idle'), number(agents('idle'))], [t('On a call'), number(agents('busy'))],
    ]),
    unattended && h('p', { class: 'bad' }, t('Callers are waiting, and no agent is logged in.')),
  ];
}

/** @param {Caller[]} waiting */
export function callerTable(waiting) {
  /** @type {import('../../listing.js').Column<Caller>[]} */
  const columns = [
    [t('Caller'), caller => [caller.name, caller.number && telephone(caller.number)].filter(Boolean).join(', ') || t('Anonymous')],
    [t('State'), caller => caller.ringing ? t('Ringing an agent') : caller.callback ? t('To be called back') : t('Waiting')],
    [t('Wait'), waited, 'number'],
  ];
  return table(waiting.length > listedCallers ? t('The first {number} callers', { number: listedCallers }) : '', columns,
    waiting.slice(0, listedCallers).map(caller => ({ ...caller, id: caller.callId })), t('No caller is waiting.'));
}

/** @type {(group: Group, agent: Agent) => unknown} */
function loginButton(group, agent) {
  const label = agent.loggedIn ? t('Log out') : t('Log in');
  return button(label, () => put(path('groups', group.id, 'agents', agent.username), { loggedIn: !agent.loggedIn }),
    { class: 'plain', 'aria-label': `${label}: ${userLabel(agent)}` });
}

/** @type {(group: Group, members: Agent[]) => unknown} */
export const memberList = (group, members) => members.length === 0 ? h('p', { class: 'empty' }, t('There are no members yet.'))
  : h('ul', { class: 'rows agent-rows' }, members.map(agent => h('li', { key: agent.username },
    h('span', null, userLabel(agent)), word(states[stateOf(agent)][0], states[stateOf(agent)][1]),
    group.kind === 'queue' && mayChange() && loginButton(group, agent))));

/** @type {(status: Status, codes: Record<string, string>) => unknown} */
export const loginHint = ({ members }, { 'agent-login': login, 'agent-logout': logout }) => [
  !members.some(agent => agent.loggedIn) && h('p', { class: 'warn' }, t('No agent is logged in, so no phone rings.')),
  login && logout &&
    h('p', { class: 'soft' }, t('On their phones, agents dial {login} to log in, and {logout} to log out.', { login, logout })),
];
