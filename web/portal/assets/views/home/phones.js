// The phone system on the home page: today's calls, waiting callers and phones that are offline.

import { all, get, path } from '../../api.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { link } from '../../parts.js';
import { displayName } from '../../usernames.js';
import { number } from '../../words.js';
import { addressOf, parametersOf } from '../calllog/filters.js';
import { keptFor } from '../calllog/kept.js';
import { loadStatus, stopwatch } from '../groups/status.js';

/** @typedef {import('../office/userform.js').User} User */

/**
 * @typedef {object} Office
 * @property {User[]} users
 * @property {{id: string, kind: string}[]} groups
 * @property {{application: string, customerId?: string, destination?: {kind: string}}[]} numbers
 * @property {{calls: {from?: string}}[]} accounts
 * @property {{calls: number, answered: number, missed: number, outgoing: number}} [today] absent if it cannot be read
 */

/** @typedef {Office & {waiting: {since: string}[]}} Phones */

const kept = keptFor(15_000), keptQueues = keptFor(3000);
const maxUsers = 10_000, namedPhones = 3;

/**
 * isOffline is false for a PBX with a fixed address, which never registers.
 * @param {User} user
 */
export const isOffline = user => !user.phones?.length && !user.pbxAddress && !user.pbxSecondAddress;

/** @param {Office} office */
export const hasPhones = ({ users, groups, numbers }) => users.length + groups.length > 0 || numbers.some(n => n.application === 'forward');

/** @returns {Promise<Office>} */
async function loadOffice() {
  const [users, groups, numbers, accounts] = await Promise.all([all('/sip-users', maxUsers), all('/groups'), all('/numbers'),
    all('/accounts')]);
  const office = { users, groups, numbers, accounts };
  if (!hasPhones(office)) return office;
  const report = await get('/call-log/report' + query(parametersOf({ period: 'today' }))).catch(() => undefined);
  return { ...office, today: report?.total };
}

/**
 * loadPhones returns undefined if it fails, as during a database outage, so that the rest of the page is shown.
 * @returns {Promise<Phones | undefined>}
 */
export async function loadPhones() {
  const office = await kept('', () => loadOffice().catch(() => undefined));
  const queues = office?.groups.filter(group => group.kind === 'queue') ?? [];
  const states = await keptQueues('', () => Promise.all(queues.map(queue => loadStatus(queue.id))).catch(() => undefined));
  return office && states && { ...office, waiting: states.flatMap(status => status?.waiting ?? []) };
}

/** @type {(to: string, title: string, count: number | undefined, detail: unknown, colour?: string) => unknown} */
const tile = (to, title, count, detail, colour = '') => link(to, [h('strong', null, title),
  h('b', { class: `figure ${count ? colour : ''}` }, count === undefined ? '–' : number(count)), h('small', null, detail)],
{ class: 'card' });

/** @param {Phones} phones */
export function phoneTiles({ users, today, waiting }) {
  const offline = users.filter(isOffline);
  const longest = Math.max(0, ...waiting.map(caller => Math.floor((Date.now() - Date.parse(caller.since)) / 1000)));
  return h('section', { key: 'phones' }, h('h2', null, t('Phone system')), h('div', { class: 'cards tiles' },
    tile(addressOf('call-log', { period: 'today' }), t('Calls today'), today?.calls,
      today && t('Outgoing: {number}', { number: number(today.outgoing) })),
    tile(addressOf('call-log', { period: 'today', outcome: 'missed' }), t('Missed today'), today?.missed,
      Boolean(today?.missed) && t('See who has called'), 'bad'),
    tile('/queues', t('Callers waiting'), waiting.length,
      waiting.length > 0 && t('Longest wait: {time}', { time: stopwatch(longest) }), 'warn'),
    tile(offline.length === 1 ? path('users', 'show', offline[0].username) : '/users', t('Phones offline'), offline.length,
      offline.slice(0, namedPhones).map(displayName).join(', ') + (offline.length > namedPhones ? ', …' : ''), 'warn')));
}
