// The table of a call log.

import { me, path } from '../../api.js';
import { h, table, time, word } from '../../dom.js';
import { t } from '../../i18n.js';
import { icon } from '../../icons.js';
import { link } from '../../parts.js';
import { callerActions } from '../callers.js';
import { loadCallRecordings, playButton } from '../callrecordings.js';
import { stopwatch } from '../groups/status.js';

/** @typedef {{kind: string, id?: string, name?: string, number?: string}} Party */

/**
 * @typedef {object} Call
 * @property {string} id
 * @property {string} rootId
 * @property {string} startedAt
 * @property {string} direction
 * @property {string} outcome
 * @property {Party} from
 * @property {Party} to
 * @property {string} [dialled]
 * @property {Party[]} [via]
 * @property {Party[]} [answeredBy]
 * @property {number} waitSeconds
 * @property {number} talkSeconds
 * @property {import('../callrecordings.js').Recording[]} [recordings]
 */

/** @typedef {import('../../listing.js').Page<Call>} Page */
/** @typedef {import('../../listing.js').Column<Call>} Column */

/** @type {Record<string, string>} */
export const directions = { incoming: t('Incoming'), outgoing: t('Outgoing'), internal: t('Internal') };

/** @type {Record<string, string>} */
export const outcomes = {
  answered: t('Answered'), missed: t('Missed'), abandoned: t('Abandoned'), 'voice-mail': t('Voice mail'),
  callback: t('Asked for a callback'), blocked: t('Blocked'), unanswered: t('Not answered'), busy: t('Busy'), failed: t('Failed'),
  'in-progress': t('In progress'),
};

/** @type {Record<string, string>} */
const colours = { answered: 'good', missed: 'bad', abandoned: 'bad', 'voice-mail': 'warn', failed: 'warn', 'in-progress': 'on' };

/** @type {Record<string, string>} */
const unnamed = {
  withheld: t('Number withheld'), number: t('Unknown number'), user: t('Removed user'), group: t('Removed group'),
  conference: t('Conference'), application: t('Application'),
};

const listedStops = 4;

/** @param {Party} party */
export const partyName = party => party.name || party.number || unnamed[party.kind];

/**
 * @param {Page} page
 * @param {string} [self] the reader's username, on its own page
 * @returns {Promise<Page>}
 */
export async function withRecordings(page, self) {
  const found = await loadCallRecordings(page.items.map(call => call.rootId), self);
  return { ...page, items: page.items.map(call => ({ ...call, recordings: found.get(call.rootId) })) };
}

/** @type {(main: unknown, detail?: unknown) => unknown} */
const cell = (main, detail) => h('span', { class: 'logged' }, main, detail && h('small', null, detail));

/** @type {(direction: string, party: Party, name?: unknown) => unknown} */
const firstCell = (direction, party, name = partyName(party)) => h('span', { class: 'directed' }, icon(direction),
  cell(name, [directions[direction], party.name && party.number].filter(Boolean).join(' · ')));

/**
 * route lists the further destinations, without those who have answered.
 * @param {Call} call
 */
function route({ via = [], answeredBy = [] }) {
  const names = via.filter(stop => stop.kind === 'group' || answeredBy.length === 0).map(partyName);
  return names.length > 0 && `→ ${names.slice(0, listedStops).join(', ')}${names.length > listedStops ? ', …' : ''}`;
}

/** @type {(call: Call, user?: string) => unknown} */
function outcome({ outcome, from, direction, answeredBy = [] }, user) {
  const shown = user && from.id === user && ['missed', 'abandoned'].includes(outcome) ? 'unanswered' : outcome;
  const people = answeredBy.filter(party => party.kind === 'user' || party.kind === 'number' && direction !== 'outgoing');
  const names = people.some(party => !user || party.id !== user) && people.map(partyName).join(', ');
  return cell(word(outcomes[shown], colours[shown]), shown === 'abandoned' ? t('Hung up while waiting') : names);
}

/** @param {Call} call */
const duration = ({ outcome, talkSeconds, waitSeconds }) => (outcome === 'answered' || waitSeconds > 0 || '') &&
  cell(outcome === 'answered' && stopwatch(talkSeconds), waitSeconds > 0 && t('Waited {time}', { time: stopwatch(waitSeconds) }));

/** @param {Party} party */
function callBack(party) {
  const address = party.number ?? (party.kind === 'user' && party.id);
  if (!address || /[\s:]/.test(address)) return partyName(party); // a room or a SIP address cannot be dialled like this
  return h('a', { href: '/phone/#call=' + encodeURIComponent(address), target: '_blank', title: t('Call from the browser') },
    partyName(party));
}

/** @type {(calls: Call[], user?: string, self?: string) => Column[]} */
function commonColumns(calls, user, self) {
  /** @type {Column} */
  const play = [t('Recording'), call => playButton(call.recordings, self) || ''];
  return [
    [t('Outcome'), call => outcome(call, user)],
    [t('Time'), call => me.role === 'operator' ? link(path('calls', call.id), time(call.startedAt)) : time(call.startedAt)],
    [t('Duration'), duration],
    ...calls.some(call => call.recordings) ? [play] : [],
  ];
}

/** @type {(calls: Call[], empty: unknown) => unknown} */
export function companyTable(calls, empty) {
  /** @type {Column[]} */
  const parties = [
    [t('From|caller'), call => firstCell(call.direction, call.from)],
    [t('To|callee'), call => cell(partyName(call.to), route(call) || call.to.name && (call.dialled ?? call.to.number))],
  ];
  /** @type {Column[]} */
  const actions = me.role === 'customer' ? [['', callerActions]] : [];
  return table('', [...parties, ...commonColumns(calls), ...actions], calls, empty);
}

/**
 * userTable shows calls as one user has had them.
 * @param {Call[]} calls
 * @param {string} user
 * @param {unknown} empty
 * @param {boolean} [own] the reader is that user
 */
export function userTable(calls, user, empty, own = false) {
  /** @type {Column} */
  const other = [t('Name or number'), call => {
    const made = call.from.id === user, party = made || call.direction === 'outgoing' ? call.to : call.from;
    return firstCell(made ? 'outgoing' : 'incoming', party, own ? callBack(party) : undefined);
  }];
  return table('', [other, ...commonColumns(calls, user, own ? user : undefined)], calls, empty);
}
