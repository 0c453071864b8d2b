// SIP captures on demand.

import { get, path, post, request } from '../api.js';
import { variants } from '../choices.js';
import { toast } from '../dialogs.js';
import { button, h, table, time, word } from '../dom.js';
import { editObject, filled, integer, picker, removeObject, text } from '../editor.js';
import { head, save } from '../parts.js';
import { number } from '../words.js';
import { actions } from './pricing/common.js';

/**
 * @typedef {object} Capture
 * @property {string} id
 * @property {string} [user]
 * @property {string} [number]
 * @property {string} [carrier]
 * @property {string} [address]
 * @property {string} state
 * @property {string} startedAt
 * @property {string} endsAt
 * @property {string} expiresAt
 * @property {number} messages
 * @property {string[]} [warnings]
 */

/** @returns {Promise<Capture[]>} */
export const load = async () => (await get('/captures')).items;

/** @param {Capture} c */
const targetOf = c => [c.user, c.number, c.carrier, c.address].filter(Boolean).join(' and ');

/** @param {Capture} c */
const stateOf = c => h('div', null,
  c.state === 'running' ? word(['Running until ', time(c.endsAt)], 'good') : 'Finished',
  c.warnings?.map(warning => h('small', null, word(`Warning: ${warning}.`, 'warn'))));

/** @type {import('../listing.js').Column<Capture>[]} */
const columns = [
  ['Target', targetOf],
  ['Started', c => time(c.startedAt)],
  ['State', stateOf],
  ['Messages', c => number(c.messages)],
  ['Expires', c => time(c.expiresAt)],
  ['', c => actions(
    button('Download', () => download(c)),
    c.state === 'running' && button('Stop', () => post(path('captures', c.id, 'stop')), { key: 'stop' }),
    button('Remove', () => removeObject(`the capture of ${targetOf(c)}`, path('captures', c.id), 'Its messages are deleted.')))],
];

/** @param {Capture[]} captures */
export const draw = captures => [
  head('SIP captures', button('New capture', start, { class: 'main' })),
  h('p', { class: 'soft' }, 'One file from all nodes, for Wireshark or sngrep. TLS is in the clear, and secrets are masked.'),
  table('', columns, captures, 'No captures. Start one, and then have the call or the registration repeated.'),
];

const required = { required: true, autocomplete: 'off' };

const fields = [
  variants('Target', 'kind', [
    { value: 'user', text: 'A SIP user', says: 'Its registrations, calls and subscriptions, including refused ones.',
      fields: [picker('SIP user', 'user', { path: '/sip-users', name: user => user.username }, required)] },
    { value: 'number', text: 'A number', says: 'Calls from it and to it, in any notation.', fields: [text('Number', 'number', required)] },
    { value: 'carrier', text: 'A carrier', says: 'All SIP with its servers.',
      fields: [picker('Carrier', 'carrier', { path: '/carriers' }, required),
        text('Further network', 'address', { says: 'Optional. For a carrier whose calls come from other addresses.' })] },
    { value: 'address', text: 'An address', says: 'All SIP with an IP address or a network, such as 192.0.2.0/24.',
      fields: [text('Address', 'address', required)] },
  ]),
  integer('Minutes', 'minutes', { required: true, min: 1, max: 60 }),
];

async function start() {
  const started = await editObject('New capture', fields, { minutes: 5 }, v => post('/captures',
    filled({ user: v.user, number: v.number, carrier: v.carrier, address: v.address, seconds: 60 * v.minutes })), 'Start');
  if (started && !started.warnings) toast('Started the capture.');
}

/** @param {Capture} c */
async function download(c) {
  const response = await request('GET', path('captures', c.id, 'file'));
  save(await response.blob(), `${targetOf(c)} ${c.startedAt.slice(0, 16).replace(':', '.')}.pcapng`);
}
