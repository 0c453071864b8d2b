// What the page of a SIP user and that of an employee both show.

import { get, path } from '../../api.js';
import { button, h, table, time, word } from '../../dom.js';
import { rich, t } from '../../i18n.js';
import { facts, panel } from '../../parts.js';
import { displayName, localName } from '../../usernames.js';
import { telephone } from '../../words.js';
import { outsideCalls } from '../accounts/outsidecalls.js';
import { changeForwarding, changeSpeedDials, conditions, speedDialTable } from '../forwarding.js';
import { loadUserCalls } from '../calllog/userpanel.js';
import { mayChange } from './frame.js';
import { resetPassword } from './userform.js';

/** @typedef {import('./userform.js').User} User */
/**
 * @typedef {object} Settings a user of another realm has none
 * @property {Record<string, string | boolean>} [forwarding]
 * @property {{speedDials: Record<string, string>}} [dials]
 * @property {import('../registrations.js').History} [registrations]
 * @property {{items: import('./devices.js').Device[]}} [devices]
 * @property {import('../calllog/userpanel.js').UserCalls} calls
 */

/** @type {(username: string) => Promise<Settings>} */
export async function loadSettings(username) {
  const setting = (/** @type {string} */ name) => get(path('sip-users', username, name)).catch(error => {
    if (error.status !== 404) throw error;
  });
  const calls = loadUserCalls(username);
  const [forwarding, dials, registrations, devices] =
    await Promise.all(['forwarding', 'speed-dials', 'registrations', 'devices'].map(setting));
  return { forwarding, dials, registrations, devices, calls: await calls };
}

/** @param {unknown[]} buttons */
export const actions = (...buttons) => mayChange() && h('div', { class: 'actions' }, buttons);

/** @param {User} user */
export function registration(user) {
  if (user.phones?.length) return word(user.pbx ? t('PBX online') : t('Online'), 'on');
  if (user.pbxAddress || user.pbxSecondAddress) return word(t('PBX by address'), 'soft');
  return word(user.pbx ? t('PBX offline') : t('Offline'), 'soft');
}

/** @param {User} user */
export function forwardedTo({ forwarding: f }) {
  return f ? [...new Set([f.always, f.busy, f.noAnswer, f.unregistered, f.mobile].filter(Boolean))].join(', ') : '';
}

/** @param {User} user */
export function voiceMailState({ voiceMail, pbx }) {
  if (voiceMail === 'on') return t('On');
  return voiceMail || pbx ? t('Off') : t('As in the office settings');
}

/** @param {User} user */
export const callingFacts = user => [
  [t('Outside calls'), outsideCalls(user)],
  [t('Caller ID'), user.number ? telephone(user.number) : user.pbx ? t('Any of its numbers') : t('The account’s')],
  [t('Account'), user.accountName], [t('Pickup group'), user.pickupGroup],
  [t('Record calls'), user.recordCalls === 'always' ? t('Always') : ''],
];

/** @param {User} user */
export const pbxPanel = user => user.pbx && panel(t('PBX'), facts([
  [t('Address'), user.pbxAddress ?? t('It registers')], [t('Second address'), user.pbxSecondAddress],
  [t('Calls over UDP'), user.pbxTrustUdp ? t('Trusted by their address') : t('Need the password')],
  [t('Channels'), user.pbxChannels ?? t('No limit')], [t('Fallback number'), user.pbxFallback ?? t('None')],
]));

/** @type {import('../../listing.js').Column<import('./userform.js').Phone>[]} */
const phoneColumns = [
  [t('Phone'), phone => phone.agent ?? t('Unknown')],
  [t('Address'), phone => phone.source],
  [t('Transport'), ({ transport, push }) =>
    push ? t('{transport}, woken by push', { transport: transport.toUpperCase() }) : transport.toUpperCase()],
  [t('Registered until'), phone => time(phone.until)],
];

/** @param {User} user */
export const phonesPanel = user => panel(t('Phones online'),
  table('', phoneColumns, user.phones ?? [], t('No phone is registered.')),
  h('p', { class: 'soft' },
    rich('A phone that is set up by hand needs the username {username} and a SIP password.',
      { username: h('code', null, localName(user.username)) }),
    ' ', mayChange() && t('Reset that password to see all its settings.')),
  actions(button(t('Reset SIP password'), () => resetPassword(user))));

/** @param {Settings & {user: User}} detail */
export const forwardingPanel = ({ user, forwarding }) => forwarding && panel(t('Forwarding'),
  facts([...conditions.map(([name, label]) => [label, forwarding[name] || t('Off')]),
    [t('Do not disturb'), forwarding.doNotDisturb ? word(t('On'), 'warn') : t('Off')]]),
  actions(button(t('Edit forwarding'), () => changeForwarding(user))));

/** @param {Settings & {user: User}} detail */
export const speedDialPanel = ({ user, dials }) => dials && panel(t('Speed dials'), speedDialTable(dials.speedDials),
  actions(button(t('Edit speed dials'),
    () => changeSpeedDials(t('Speed dials of {name}', { name: displayName(user) }), path('sip-users', user.username, 'speed-dials')))));
