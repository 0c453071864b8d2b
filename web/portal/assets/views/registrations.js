// The history of a SIP user's registrations.

import { h, table, time, word } from '../dom.js';
import { panel } from '../parts.js';

/**
 * @typedef {object} Entry
 * @property {string} at
 * @property {string} since
 * @property {number} count
 * @property {string} event
 * @property {string} [detail]
 * @property {string} [agent]
 * @property {string} source
 * @property {string} transport
 */
/** @typedef {{items: Entry[], silent?: {node: string, problem: string}[]}} History */

/** @type {Record<string, string>} */
const colours = { registered: 'good', refused: 'bad', expired: 'warn' };

/** @type {import('../listing.js').Column<Entry>[]} */
const columns = [
  ['Time', entry => h('div', null, time(entry.at), entry.count > 1 && h('small', null, `${entry.count} times since `, time(entry.since)))],
  ['Event', entry => word(entry.event, colours[entry.event] ?? 'soft')],
  ['Why', entry => entry.detail],
  ['Phone', entry => entry.agent ?? 'Unknown'],
  ['Address', entry => `${entry.source} ${entry.transport.toUpperCase()}`],
];

/** @param {History} history */
export function registrationsPanel({ items, silent = [] }) {
  return panel('Registration history',
    table('', columns, items, 'No attempt is known from the last 48 hours. Check the server and the username in the phone.'),
    silent.map(({ node, problem }) => h('p', null, word(`The entries of node ${node} are missing: ${problem}.`, 'warn'))));
}
