// A customer's switchboard: calls, queues and colleagues. Its data and its commands use one WebSocket.

import { get, isEmployee, me } from '../api.js';
import { button, h, time, word } from '../dom.js';
import { icon } from '../icons.js';
import { finder, head, panel } from '../parts.js';
import { localName } from '../usernames.js';
import { count, span } from '../words.js';
import { Board } from './switchboard/board.js';
import { Commands } from './switchboard/commands.js';
import { conversationsOf } from './switchboard/conversations.js';
import { badge, colleaguesByName, nameOf, partyOf, stopwatch } from './switchboard/names.js';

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
    head('Switchboard', connection(), mayCommand() && !isEmployee() && phoneChoice(),
      ownUser() && command('New call', () => commands.newCall(ownUser()), 'main')),
    h('div', { role: 'status', class: 'warnings' }, warnings().map(text => h('p', { class: 'warn' }, text))),
    board.calls && h('div', { class: 'columns switchboard', 'data-stale': !board.socket.live },
      h('div', null,
        panel('Calls', active.length ? h('ul', null, active.map(conversation)) : h('p', { class: 'empty' }, 'No calls at the moment.')),
        queues(conversations), recentCalls()),
      h('div', null, colleagues())),
  ];
}

function connection() {
  const { live, failures } = board.socket;
  return h('span', { role: 'status' }, live ? word('Live', 'on') : word(failures ? 'Reconnecting …' : 'Connecting …', 'warn'));
}

const warnings = () => [
  board.socket.refusal && `No events: ${board.socket.refusal}.`,
  board.partial && 'A node is not responding, so some calls may be missing.',
  ...Object.entries(board.problems).map(([list, why]) => `The ${list} may be out of date: ${why}`),
].filter(Boolean);

function phoneChoice() {
  const choose = (/** @type {{target: HTMLSelectElement}} */ { target }) => localStorage.setItem(ownPhoneKey(), target.value);
  const own = ownUser();
  return h('label', { class: 'own-phone' }, 'Your phone', h('select', { name: 'phone', onchange: choose },
    h('option', { value: '', key: '' }, 'None'),
    colleaguesByName(board).map(({ username, name }) =>
      h('option', { value: username, key: username, selected: username === own }, name || localName(username)))));
}

/** @param {Conversation} c */
function conversation(c) {
  const title = c.state === 'conference' ? 'Conference' : partyOf(board, c.subject);
  return h('li', { key: c.id, class: `conversation ${c.state}` },
    h('div', { class: 'line' },
      h('span', { class: 'person' }, h('span', { class: 'face' }, icon(c.state === 'conference' ? 'people' : 'call')),
        h('span', null, title, h('small', null, describe(c)))),
      stopwatch(c.calls[0].startedAt)),
    c.state === 'conference' && h('ul', { class: 'rows' }, c.parties.map(participant)),
    h('div', { class: 'actions' }, actionsOf(c)));
}

/** @param {Conversation} c */
function describe({ state, subject, parties, calls }) {
  const others = parties.filter(call => call !== subject).map(call => partyOf(board, call)).join(', ');
  const dialled = nameOf(board, calls.findLast(call => call.direction === 'in')?.to ?? subject.to);
  switch (state) {
    case 'conference': return count(parties.length, 'participant');
    case 'parked': return `Parked in slot ${calls.find(call => call.slot)?.slot}` + (others && ` · Ringing ${others}`);
    case 'ringing': return subject.state === 'ringing' && !others ? 'Ringing' : `Ringing ${others || dialled}`;
    case 'held': return 'On hold' + (others && ` · ${others}`);
    case 'talking': return `Talking to ${others}`;
    default: return calls.some(call => call.direction === 'in') ? `Connected to ${dialled}` : 'Connected';
  }
}

/** @param {Conversation} c */
function actionsOf(c) {
  const { state, subject, own, parties } = c;
  const add = (own || !isEmployee()) && command('Add person', () => commands.addParty(c));
  const transfer = command('Transfer', () => commands.transfer(subject));
  const end = command('Hang up', () => commands.end(subject), 'danger');
  switch (state) {
    case 'conference': return [add, command('End conference', () => commands.endConference(c), 'danger')];
    case 'ringing':
      return [
        own?.answerable && command('Answer', () => commands.answer(own), 'main'),
        command('Redirect', () => commands.redirect(c)), end,
      ];
    case 'parked': case 'connected': return [transfer, end];
    default: {
      const held = parties.find(call => call.state === 'held');
      return [
        held ? command('Resume', () => commands.toggleHold(held), 'main') : command('Hold', () => commands.toggleHold(subject)),
        transfer, parties.some(call => call !== subject && call.user) && command('Park', () => commands.park(subject)), add, end,
      ];
    }
  }
}

/** @param {Call} call */
const participant = call => h('li', { key: call.id, class: 'line' },
  h('span', null, partyOf(board, call), call.held ? h('small', { class: 'warn' }, 'On hold') : call.muted && h('small', null, 'Muted')),
  h('span', { class: 'actions' },
    command(call.held ? 'Resume' : 'Hold', () => commands.toggleHold(call), 'plain'),
    command(call.muted ? 'Unmute' : 'Mute', () => commands.toggleMute(call), 'plain'),
    command('Remove', () => commands.end(call), 'plain')));

/**
 * The office's queues, and those of applications while they have callers.
 * @param {Conversation[]} conversations
 */
function queues(conversations) {
  const ofCall = new Map(conversations.flatMap(c => c.calls.map(call => [call.id, c])));
  const sections = board.queues.map(q => queue(q.id, q.name,
    q.waiting.flatMap(({ callId, since }) => ofCall.has(callId) ? [waiting(/** @type {Conversation} */ (ofCall.get(callId)), since)] : []),
    h('ul', { class: 'agents', 'aria-label': `Agents of ${q.name}` }, q.members.map(member => agent(q, member)))));
  for (const name of new Set(conversations.flatMap(c => c.subject.queue ?? []))) {
    sections.push(queue(name, name, conversations.filter(c => c.subject.queue === name).map(c => waiting(c, c.subject.startedAt))));
  }
  return sections.length > 0 && panel('Queues', sections);
}

/**
 * @param {string} key
 * @param {string} name
 * @param {Node[]} callers
 * @param {Node} [agents]
 */
const queue = (key, name, callers, agents) => h('div', { key, class: 'queue' },
  h('div', { class: 'title' }, h('h3', null, name),
    callers.length ? word(`${callers.length} waiting`, 'warn') : word('Nobody waiting', 'soft')),
  h('ul', { class: 'rows' }, callers), agents);

/**
 * @param {Conversation} c
 * @param {string} since
 */
const waiting = (c, since) => h('li', { key: c.id, class: 'line' },
  h('span', null, partyOf(board, c.subject), c.state === 'ringing' && h('small', null, describe(c))),
  h('span', { class: 'actions' }, stopwatch(since), command('Transfer', () => commands.transfer(c.subject), 'plain')));

/**
 * @param {Queue} q
 * @param {import('./switchboard/board.js').Agent} member
 */
function agent(q, member) {
  const content = [nameOf(board, member.username), ' ', h('span', { class: 'soft' }, member.status.replaceAll('-', ' '))];
  const attributes = { class: `agent ${member.status}` };
  return h('li', { key: member.username }, mayCommand()
    ? button(content, () => commands.toggleLogin(q, member), { ...attributes, title: member.loggedIn ? 'Log out' : 'Log in' })
    : h('span', attributes, content));
}

const recentCalls = () => board.recent.length > 0 && panel('Recent calls', h('ul', { class: 'rows' }, board.recent.map(call =>
  h('li', { key: call.id, class: 'line' },
    h('span', null, nameOf(board, call.from), h('small', null, `To ${nameOf(board, call.to)} · `, time(call.at))),
    call.seconds ? word(span(call.seconds), 'soft') : word('Missed', 'bad')))));

function colleagues() {
  const own = ownUser(), all = colleaguesByName(board);
  if (all.length === 0) return panel('Colleagues', h('p', { class: 'empty' }, 'There are no SIP users yet.'));
  return panel('Colleagues', finder('Find a colleague', '.colleagues li'), h('ul', { class: 'rows colleagues' }, all.map(c =>
    h('li', { key: c.username, class: 'line', 'data-user': c.username }, badge(c),
      own && c.username !== own && command('Call', () => commands.call(own, { user: c.username }), 'plain')))));
}
