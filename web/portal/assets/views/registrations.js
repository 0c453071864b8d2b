// The history of a SIP user's registrations, and the attempts with unknown names.

import { h, table, time, word } from '../dom.js';
import { head, panel } from '../parts.js';
import { gapNotes } from './gaps.js';
import { backTo } from './office/frame.js';

/**
 * @typedef {object} Entry
 * @property {string} at
 * @property {string} since
 * @property {number} count
 * @property {string} event
 * @property {string} username
 * @property {string} [detail]
 * @property {string} [agent]
 * @property {string} source
 * @property {string} transport
 */
/** @typedef {{items: Entry[]} & import('./gaps.js').Gaps} History */

/** @type {Record<string, string>} */
const colours = { registered: 'good', refused: 'bad', disconnected: 'warn', expired: 'warn' };

/** @type {import('../listing.js').Column<Entry>[]} */
const columns = [
  ['Time', entry => h('div', null, time(entry.at), entry.count > 1 && h('small', null, `${entry.count} times since `, time(entry.since)))],
  ['Event', entry => word(entry.event, colours[entry.event] ?? 'soft')],
  ['Why', entry => entry.detail],
  ['Phone', entry => entry.agent ?? 'Unknown'],
  ['Address', entry => `${entry.source} ${entry.transport.toUpperCase()}`],
];

/** @param {History} history */
export function registrationsPanel(history) {
  return panel('Registration history',
    table('', columns, history.items, 'No attempt is known from the last 48 hours. Check the server and the username in the phone.'),
    gapNotes('entries', history));
}

/** @type {import('../listing.js').Column<Entry>} */
const nameColumn = ['Username', entry => h('code', { class: 'username' }, entry.username)];

/** @param {History} history */
export const drawUnknownNames = history => [
  backTo('/users', 'SIP users'),
  head('Unknown names'),
  panel('Refused registrations',
    table('Phones with a mistyped username show here, and so do scanners.',
      [nameColumn, ...columns.filter(([title]) => title !== 'Event')],
      history.items, 'No attempt with an unknown name is known from the last 48 hours.'),
    gapNotes('entries', history)),
];
