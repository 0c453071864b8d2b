// The history of a SIP user's registrations, and the attempts with unknown names.

import { h, table, time, word } from '../dom.js';
import { rich, t } from '../i18n.js';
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
const events = {
  registered: t('registered'), unregistered: t('unregistered'), displaced: t('displaced'), disconnected: t('disconnected'),
  expired: t('expired'), refused: t('refused'),
};

/** @type {Record<string, string>} */
const colours = { registered: 'good', refused: 'bad', disconnected: 'warn', expired: 'warn' };

/** @type {import('../listing.js').Column<Entry>[]} */
const columns = [
  [t('Time'), entry => h('div', null, time(entry.at),
    entry.count > 1 && h('small', null, rich('{count} times since {time}', { count: entry.count, time: time(entry.since) })))],
  [t('Event'), entry => word(events[entry.event] ?? entry.event, colours[entry.event] ?? 'soft')],
  [t('Why'), entry => entry.detail],
  [t('Phone'), entry => entry.agent ?? t('Unknown')],
  [t('Address'), entry => `${entry.source} ${entry.transport.toUpperCase()}`],
];

/** @param {History} history */
export const registrationTable = history => [
  table('', columns, history.items, t('No attempt is known from the last 48 hours. Check the server and the username in the phone.')),
  gapNotes('entries', history),
];

/** @type {import('../listing.js').Column<Entry>} */
const nameColumn = [t('Username'), entry => h('code', { class: 'username' }, entry.username)];

/** @param {History} history */
export const drawUnknownNames = history => [
  backTo('/users', t('SIP users')),
  head('Unknown names'),
  panel('Refused registrations',
    table('Phones with a mistyped username show here, and so do scanners.',
      [nameColumn, ...columns.filter(([title]) => title !== t('Event'))],
      history.items, 'No attempt with an unknown name is known from the last 48 hours.'),
    gapNotes('entries', history)),
];
