// SIP users: the list, at #/users/show/USERNAME/REALM the page of one, and at #/users/unknown the attempts with unknown names.
// Managers have the pages in employees/ instead.

import { get, path } from '../api.js';
import { button, h } from '../dom.js';
import { t } from '../i18n.js';
import { Listing } from '../listing.js';
import { facts, head, link, panel } from '../parts.js';
import { displayName, localName } from '../usernames.js';
import { loadOutsideCalls, outsideCalls } from './accounts/outsidecalls.js';
import { userCallsPanel } from './calllog/userpanel.js';
import { createCallLink } from './office/calllinks.js';
import { devicesPanel } from './office/devices.js';
import { backTo, customerOf, emptyList, isOperator, mayChange, officeTabs, opensNewForm, tabs, titleFor } from './office/frame.js';
import { addUser, editUser, removeUser, userPage, userPath } from './office/userform.js';
import {
  callingFacts, forwardedTo, forwardingPanel, loadSettings, pbxPanel, phonesPanel, registration, speedDialPanel, voiceMailState,
} from './office/userpanels.js';
import { drawUnknownNames, registrationTable } from './registrations.js';

/** @typedef {import('./office/userform.js').User} User */
/** @typedef {{page: import('../listing.js').Page<User>, customer?: import('./office/frame.js').Customer}} List */
/** @typedef {{unknown: import('./registrations.js').History}} Unknown */
/** @typedef {import('./office/userpanels.js').Settings & {user: User}} Detail */

export const every = 3000;

export const open = opensNewForm(addUser);

const listing = new Listing(t('Search SIP users'));

/**
 * @param {string[]} rest
 * @returns {Promise<List | Detail | Unknown>}
 */
export async function load(...rest) {
  if (rest[0] === 'show') return loadUser(rest[1], rest[2]);
  if (rest[0] === 'unknown') return { unknown: await get('/unknown-registrations') };
  const customer = await customerOf(rest);
  const page = await listing.load('/sip-users', { customer: customer?.id });
  await loadOutsideCalls(page.items);
  return { customer, page };
}

/** @type {(username: string, realm?: string) => Promise<Detail>} */
async function loadUser(username, realm) {
  const [user, settings] = await Promise.all([get(userPath({ username, realm })), loadSettings(username)]);
  await loadOutsideCalls([user]);
  return { ...settings, user };
}

/** @param {List | Detail | Unknown} data */
export function draw(data) {
  if ('unknown' in data) return drawUnknownNames(data.unknown);
  return 'user' in data ? drawUser(data) : drawList(data);
}

/** @type {import('../listing.js').Column<User>[]} */
const columns = [
  [t('Name'), user => link(userPage(user), displayName(user))],
  [t('Extension'), user => user.extension],
  [t('Username'), user => h('code', { class: 'username' }, isOperator() ? user.username : localName(user.username))],
  [t('Phone'), registration],
  [t('Outside calls'), outsideCalls],
  [t('Forwarded to'), forwardedTo],
  [t('Account'), user => user.accountName],
];

/** @type {import('../listing.js').Column<User>} */
const editColumn = ['', user => h('div', { class: 'actions' }, button(t('Edit'), () => editUser(user)))];

/** @param {List} list */
function drawList({ page, customer }) {
  const add = (/** @type {string} */ label) => mayChange() && button(label, () => addUser(customer), { class: 'main' });
  return [
    head(titleFor(t('SIP users'), customer), isOperator() && link('/spreadsheets/sip-users', 'Spreadsheet', { class: 'button' }),
      isOperator() && link('/users/unknown', 'Unknown names', { class: 'button' }), add('New SIP user')),
    tabs(officeTabs, 'users', customer),
    listing.draw(page, mayChange() ? [...columns, editColumn] : columns,
      emptyList(t('A SIP user is a person’s phone line, with an extension and a mailbox. Add one for each desk phone or softphone.'),
        add('Add the first user'))),
  ];
}

/** @param {Detail} detail */
function drawUser(detail) {
  const { user, registrations, devices } = detail, { username } = user;
  return [
    backTo('/users', t('SIP users')),
    head(displayName(user), link(path('voicemail', username), t('Mailbox'), { class: 'button' }), mayChange() && [
      button(t('Call link'), () => createCallLink(user, { to: username, name: user.name })),
      button(t('Remove'), () => removeUser(user), { class: 'danger' }),
      button(t('Edit'), () => editUser(user), { class: 'main' }),
    ]),
    panel(t('Settings'), facts([
      [t('SIP domain'), username.split('@')[1]], [t('Extension'), user.extension], ...callingFacts(user),
      [t('Voice mail'), voiceMailState(user)], [t('E-mail address'), user.email],
    ])),
    pbxPanel(user),
    phonesPanel(user),
    userCallsPanel(detail.calls),
    devices && devicesPanel(user, devices.items),
    registrations && panel(t('Registration history'), registrationTable(registrations)),
    forwardingPanel(detail),
    speedDialPanel(detail),
  ];
}
