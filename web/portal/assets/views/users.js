// SIP users: the list, at #/users/show/USERNAME/REALM the page of one, and at #/users/unknown the attempts with unknown names.

import { get, path } from '../api.js';
import { button, h, table, time, word } from '../dom.js';
import { Listing } from '../listing.js';
import { facts, head, link, panel } from '../parts.js';
import { displayName, localName } from '../usernames.js';
import { telephone } from '../words.js';
import { changeForwarding, changeSpeedDials, conditions, speedDialTable } from './forwarding.js';
import { createCallLink } from './office/calllinks.js';
import { devicesPanel } from './office/devices.js';
import { backTo, customerOf, emptyList, isOperator, mayChange, officeTabs, opensNewForm, tabs, titleFor } from './office/frame.js';
import { addUser, editUser, removeUser, resetPassword, userPage, userPath } from './office/userform.js';
import { drawUnknownNames, registrationsPanel } from './registrations.js';

/** @typedef {import('./office/userform.js').User} User */
/** @typedef {{page: import('../listing.js').Page<User>, customer?: import('./office/frame.js').Customer}} List */
/** @typedef {{unknown: import('./registrations.js').History}} Unknown */
/**
 * @typedef {object} Detail
 * @property {User} user
 * @property {Record<string, string | boolean>} [forwarding]
 * @property {{speedDials: Record<string, string>}} [dials]
 * @property {import('./registrations.js').History} [registrations]
 * @property {{items: import('./office/devices.js').Device[]}} [devices]
 */

export const every = 3000;

export const open = opensNewForm(addUser);

const listing = new Listing('SIP users');

/**
 * @param {string[]} rest
 * @returns {Promise<List | Detail | Unknown>}
 */
export async function load(...rest) {
  if (rest[0] === 'show') return loadUser(rest[1], rest[2]);
  if (rest[0] === 'unknown') return { unknown: await get('/unknown-registrations') };
  const customer = await customerOf(rest);
  return { customer, page: await listing.load('/sip-users', { customer: customer?.id }) };
}

/** @type {(username: string, realm?: string) => Promise<Detail>} */
async function loadUser(username, realm) {
  // A user of another realm has no such settings.
  const setting = (/** @type {string} */ name) => get(path('sip-users', username, name)).catch(error => {
    if (error.status !== 404) throw error;
  });
  const [user, forwarding, dials, registrations, devices] = await Promise.all([
    get(userPath({ username, realm })), setting('forwarding'), setting('speed-dials'), setting('registrations'), setting('devices'),
  ]);
  return { user, forwarding, dials, registrations, devices };
}

/** @param {List | Detail | Unknown} data */
export function draw(data) {
  if ('unknown' in data) return drawUnknownNames(data.unknown);
  return 'user' in data ? drawUser(data) : drawList(data);
}

/** @param {User} user */
function registration(user) {
  if (user.phones?.length) return word(user.pbx ? 'PBX online' : 'Online', 'on');
  if (user.pbxAddress || user.pbxSecondAddress) return word('PBX by address', 'soft');
  return word(user.pbx ? 'PBX offline' : 'Offline', 'soft');
}

/** @param {User} user */
const pbxPanel = user => panel('PBX', facts([
  ['Address', user.pbxAddress ?? 'It registers'], ['Second address', user.pbxSecondAddress],
  ['Calls over UDP', user.pbxTrustUdp ? 'Trusted by their address' : 'Need the password'],
  ['Channels', user.pbxChannels ?? 'No limit'], ['Fallback number', user.pbxFallback ?? 'None'],
]));

/** @param {User} user */
function forwardedTo({ forwarding: f }) {
  return f && [...new Set([f.always, f.busy, f.noAnswer, f.unregistered, f.mobile].filter(Boolean))].join(', ');
}

/** @type {import('../listing.js').Column<User>[]} */
const columns = [
  ['Name', user => link(userPage(user), displayName(user))],
  ['Extension', user => user.extension],
  ['Username', user => h('code', { class: 'username' }, isOperator() ? user.username : localName(user.username))],
  ['Phone', registration],
  ['Outside calls', user => user.callsOut ? 'Allowed' : 'Not allowed'],
  ['Forwarded to', forwardedTo],
  ['Account', user => user.accountName],
];

/** @type {import('../listing.js').Column<User>} */
const editColumn = ['', user => h('div', { class: 'actions' }, button('Edit', () => editUser(user)))];

/** @param {List} list */
function drawList({ page, customer }) {
  const add = (/** @type {string} */ label) => mayChange() && button(label, () => addUser(customer), { class: 'main' });
  return [
    head(titleFor('SIP users', customer), isOperator() && link('/spreadsheets/sip-users', 'Spreadsheet', { class: 'button' }),
      isOperator() && link('/users/unknown', 'Unknown names', { class: 'button' }), add('New SIP user')),
    tabs(officeTabs, 'users', customer),
    listing.draw(page, mayChange() ? [...columns, editColumn] : columns,
      emptyList('A SIP user is a person’s phone line, with an extension and a mailbox. Add one for each desk phone or softphone.',
        add('Add the first user'))),
  ];
}

/** @type {import('../listing.js').Column<import('./office/userform.js').Phone>[]} */
const phoneColumns = [
  ['Phone', phone => phone.agent ?? 'Unknown'],
  ['Address', phone => phone.source],
  ['Transport', phone => phone.transport.toUpperCase() + (phone.push ? ', woken by push' : '')],
  ['Registered until', phone => time(phone.until)],
];

/** @param {Detail} detail */
function drawUser({ user, forwarding, dials, registrations, devices }) {
  const { username } = user;
  const actions = (/** @type {unknown[]} */ ...buttons) => mayChange() && h('div', { class: 'actions' }, buttons);
  return [
    backTo('/users', 'SIP users'),
    head(displayName(user), link(path('voicemail', username), 'Mailbox', { class: 'button' }), mayChange() && [
      button('Call link', () => createCallLink(user, { to: username, name: user.name })),
      button('Remove', () => removeUser(user), { class: 'danger' }),
      button('Edit', () => editUser(user), { class: 'main' }),
    ]),
    panel('Settings', facts([
      ['Username', h('code', null, localName(username))], ['SIP domain', username.split('@')[1]],
      ['Extension', user.extension], ['Account', user.accountName],
      ['Outside calls', user.callsOut ? 'Allowed' : 'Not allowed'],
      ['Caller ID', user.number ? telephone(user.number) : user.pbx ? 'Any of its numbers' : 'The account’s'],
      ['Voice mail', user.voiceMail ? { on: 'On', off: 'Off' }[user.voiceMail] : user.pbx ? 'Off' : 'As in the office settings'],
      ['E-mail address', user.email], ['Pickup group', user.pickupGroup],
    ])),
    user.pbx && pbxPanel(user),
    panel('Phones',
      table('', phoneColumns, user.phones ?? [], ['No phone is registered. Add a device, enter the settings in a phone by hand, or sign in to the ',
        h('a', { href: '/phone/', target: '_blank' }, 'web phone'), '.']),
      actions(button('Reset password', () => resetPassword(user)))),
    devices && devicesPanel(user, devices.items),
    registrations && registrationsPanel(registrations),
    forwarding && panel('Forwarding',
      facts([...conditions.map(([name, label]) => [label, forwarding[name] || 'Off']),
        ['Do not disturb', forwarding.doNotDisturb ? word('On', 'warn') : 'Off']]),
      actions(button('Edit forwarding', () => changeForwarding(username)))),
    dials && panel('Speed dials', speedDialTable(dials.speedDials),
      actions(button('Edit speed dials',
        () => changeSpeedDials(`Speed dials of ${localName(username)}`, path('sip-users', username, 'speed-dials'))))),
  ];
}
