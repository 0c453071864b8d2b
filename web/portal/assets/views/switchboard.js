// A customer's switchboard: calls, queues and colleagues. Its data and its commands use one WebSocket.

import { get, isEmployee, me } from '../api.js';
import { button, h, time, word } from '../dom.js';
import { t } from '../i18n.js';
import { icon } from '../icons.js';
import { finder, head, panel } from '../parts.js';
import { localName } from '../usernames.js';
import { span } from '../words.js';
import { Board } from './switchboard/board.js';
import { Commands } from './switchboard/commands.js';
import { conversationsOf } from './switchboard/conversations.js';
import { agentStatus, badge, colleaguesByName, nameOf, partyOf, stopwatch } from './switchboard/names.js';

/** @typedef {import('./switchboard/conversations.js').Call} Call */
/** @typedef {import('./switchboard/conversations.js').Conversation} Conversation */
/** @typedef {import('./switchboard/board.js').Queue} Queue */

export const every = 1000; // for the stopwatches

/** @type {Board} */
let board;
/** @type {Commands} */
let commands;

/** @param {() => void} redraw */
export function open(redraw) {
  const opened = board = new Board(redraw);
  commands = new Commands(board);
  return () => opened.close();
}

/** A browser does not say why a handshake has failed. A plain request finds out whether the session has ended. */
export const load = () => board?.socket.failures > 2 ? get('/session') : null;

const ownPhoneKey = () => 'conclave-phone-' + me.customerId;

/** Returns the SIP user whose phone is on the user's desk, or ''. */
function ownUser() {
  const username = (isEmployee() ? me.sipUser : localStorage.getItem(ownPhoneKey())) ?? '';
  return board.colleagues.has(username) ? username : '';
}

const mayCommand = () => me.role !== 'readonly';

/**
 * A button that a read-only user does not see.
 * @param {string} text
 * @param {() => Promise<unknown>} action
 * @param {string} [look]
 */
const command = (text, action, look) => mayCommand() && button(text, action, { key: text, class: look });

export function draw() {
  const conversations = conversationsOf(board.calls ?? [], ownUser());
  const queued = new Set(board.queues.flatMap(queue => queue.waiting.map(caller => caller.callId)));
  const active = conversations.filter(c => !c.calls.some(call => call.queue || queued.has(call.id)));
  return [
    head(t('Switchboard'), connection(), mayCommand() && !isEmployee() && phoneChoice(),
      ownUser() && command(t('New call'), () => commands.newCall(ownUser()), 'main')),
    h('div', { role: 'status', class: 'warnings' }, warnings().map(text => h('p', { class: 'warn' }, text))),
    board.calls && h('div', { class: 'columns switchboard', 'data-stale': !board.socket.live },
      h('div', null,
        panel(t('Calls'), active.length ? h('ul', null, active.map(conversation))
          : h('p', { class: 'empty' }, t('No calls at the moment.'))),
        queues(conversations), recentCalls()),
      h('div', null, colleagues())),
  ];
}

function connection() {
  const { live, failures } = board.socket;
  return h('span', { role: 'status' }, live ? word(t('Live'), 'on') : word(failures ? t('Reconnecting …') : t('Connecting …'), 'warn'));
}

/** @type {Record<string, (reason: string) => string>} */
const outdated = {
  calls: reason => t('The calls may be out of date: {reason}', { reason }),
  colleagues: reason => t('The colleagues may be out of date: {reason}', { reason }),
  groups: reason => t('The groups may be out of date: {reason}', { reason }),
};

const warnings = () => [
  board.socket.refusal && t('No events: {reason}.', { reason: board.socket.refusal }),
  board.partial && t('A node is not responding, so some calls may be missing.'),
  ...Object.entries(board.problems).map(([list, why]) => outdated[list](why)),
].filter(Boolean);

function phoneChoice() {
  const choose = (/** @type {{target: HTMLSelectElement}} */ { target }) => localStorage.setItem(ownPhoneKey(), target.value);
  const own = ownUser();
  return h('label', { class: 'own-phone' }, t('Your phone'), h('select', { name: 'phone', onchange: choose },
    h('option', { value: '', key: '' }, t('None')),
    colleaguesByName(board).map(({ username, name }) =>
      h('option', { value: username, key: username, selected: username === own }, name || localName(username)))));
}

/** @param {Conversation} c */
function conversation(c) {
  const title = c.state === 'conference' ? t('Conference') : partyOf(board, c.subject);
  return h('li', { key: c.id, class: `conversation ${c.state}` },
    h('div', { class: 'line' },
      h('span', { class: 'person' }, h('span', { class: 'face' }, icon(c.state === 'conference' ? 'people' : 'call')),
        h('span', null, title,
          h('small', null, describe(c), c.parties.some(call => call.recording) && [' · ', word(t('Recording|state'), 'bad')]))),
      stopwatch(c.calls[0].startedAt)),
    c.state === 'conference' && h('ul', { class: 'rows' }, c.parties.map(participant)),
    h('div', { class: 'actions' }, actionsOf(c)));
}

/** @param {Conversation} c */
function describe({ state, subject, parties, calls }) {
  const others = parties.filter(call => call !== subject).map(call => partyOf(board, call)).join(', ');
  const dialled = nameOf(board, calls.findLast(call => call.direction === 'in')?.to ?? subject.to);
  switch (state) {
    case 'conference': return t('{count} participants', { count: parties.length });
    case 'parked':
      return t('Parked in slot {slot}', { slot: calls.find(call => call.slot)?.slot ?? '' }) +
        (others && ' · ' + t('Ringing {name}', { name: others }));
    case 'ringing': return subject.state === 'ringing' && !others ? t('Ringing') : t('Ringing {name}', { name: others || dialled });
    case 'held': return t('On hold') + (others && ` · ${others}`);
    case 'talking': return t('Talking to {name}', { name: others });
    default: return calls.some(call => call.direction === 'in') ? t('Connected to {name}', { name: dialled }) : t('Connected');
  }
}

/** @param {Conversation} c */
function actionsOf(c) {
  const { state, subject, own, parties } = c;
  const add = (own || !isEmployee()) && command(t('Add person'), () => commands.addParty(c));
  const transfer = command(t('Transfer'), () => commands.transfer(subject));
  const end = command(t('Hang up'), () => commands.end(subject), 'danger');
  switch (state) {
    case 'conference': return [add, command(t('End conference'), () => commands.endConference(c), 'danger')];
    case 'ringing':
      return [
        own?.answerable && command(t('Answer'), () => commands.answer(own), 'main'),
        command(t('Redirect'), () => commands.redirect(c)), end,
      ];
    case 'parked': case 'connected': return [transfer, end];
    default: {
      const held = parties.find(call => call.state === 'held');
      return [
        held ? command(t('Resume'), () => commands.toggleHold(held), 'main') : command(t('Hold'), () => commands.toggleHold(subject)),
        transfer, parties.some(call => call !== subject && call.user) && command(t('Park'), () => commands.park(subject)), add,
        recordButton(c), end,
      ];
    }
  }
}

/**
 * An employee records only at its own phone, and a manager at any.
 * @param {Conversation} c
 */
function recordButton({ own, parties }) {
  const phone = [own, ...isEmployee() ? [] : parties].find(call => call?.canStartRecording || call?.canStopRecording);
  return phone && command(phone.recording ? t('Stop recording') : t('Record'), () => commands.toggleRecording(phone));
}

/** @param {Call} call */
const participant = call => h('li', { key: call.id, class: 'line' },
  h('span', null, partyOf(board, call),
    call.held ? h('small', { class: 'warn' }, t('On hold')) : call.muted && h('small', null, t('Muted'))),
  h('span', { class: 'actions' },
    command(call.held ? t('Resume') : t('Hold'), () => commands.toggleHold(call), 'plain'),
    command(call.muted ? t('Unmute') : t('Mute'), () => commands.toggleMute(call), 'plain'),
    command(t('Remove'), () => commands.end(call), 'plain')));

/**
 * The office's queues, and those of applications while they have callers.
 * @param {Conversation[]} conversations
 */
function queues(conversations) {
  const ofCall = new Map(conversations.flatMap(c => c.calls.map(call => [call.id, c])));
  const sections = board.queues.map(q => queue(q.id, q.name,
    q.waiting.flatMap(({ callId, since }) => ofCall.has(callId) ? [waiting(/** @type {Conversation} */ (ofCall.get(callId)), since)] : []),
    h('ul', { class: 'agents', 'aria-label': t('Agents of {name}', { name: q.name }) }, q.members.map(member => agent(q, member)))));
  for (const name of new Set(conversations.flatMap(c => c.subject.queue ?? []))) {
    sections.push(queue(name, name, conversations.filter(c => c.subject.queue === name).map(c => waiting(c, c.subject.startedAt))));
  }
  return sections.length > 0 && panel(t('Queues'), sections);
}

/**
 * @param {string} key
 * @param {string} name
 * @param {Node[]} callers
 * @param {Node} [agents]
 */
const queue = (key, name, callers, agents) => h('div', { key, class: 'queue' },
  h('div', { class: 'title' }, h('h3', null, name),
    callers.length ? word(t('{count} waiting', { count: callers.length }), 'warn') : word(t('Nobody waiting'), 'soft')),
  h('ul', { class: 'rows' }, callers), agents);

/**
 * @param {Conversation} c
 * @param {string} since
 */
const waiting = (c, since) => h('li', { key: c.id, class: 'line' },
  h('span', null, partyOf(board, c.subject), c.state === 'ringing' && h('small', null, describe(c))),
  h('span', { class: 'actions' }, stopwatch(since), command(t('Transfer'), () => commands.transfer(c.subject), 'plain')));

/**
 * @param {Queue} q
 * @param {import('./switchboard/board.js').Agent} member
 */
function agent(q, member) {
  const content = [nameOf(board, member.username), ' ', h('span', { class: 'soft' }, agentStatus(member.status))];
  const attributes = { class: `agent ${member.status}` };
  return h('li', { key: member.username }, mayCommand()
    ? button(content, () => commands.toggleLogin(q, member), { ...attributes, title: member.loggedIn ? t('Log out') : t('Log in') })
    : h('span', attributes, content));
}

const recentCalls = () => board.recent.length > 0 && panel(t('Recent calls'), h('ul', { class: 'rows' }, board.recent.map(call =>
  h('li', { key: call.id, class: 'line' },
    h('span', null, nameOf(board, call.from), h('small', null, t('To {name}', { name: nameOf(board, call.to) }), ' · ', time(call.at))),
    call.seconds ? word(span(call.seconds), 'soft') : word(t('Missed'), 'bad')))));

function colleagues() {
  const own = ownUser(), all = colleaguesByName(board);
  if (all.length === 0) return panel(t('Colleagues'), h('p', { class: 'empty' }, t('There are no SIP users yet.')));
  return panel(t('Colleagues'), finder(t('Find a colleague'), '.colleagues li'), h('ul', { class: 'rows colleagues' }, all.map(c =>
    h('li', { key: c.username, class: 'line', 'data-user': c.username }, badge(c),
      own && c.username !== own && command(t('Call|verb'), () => commands.call(own, { user: c.username }), 'plain')))));
}
