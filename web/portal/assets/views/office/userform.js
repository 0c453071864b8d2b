// The dialogs that add, edit and remove a SIP user.

import { edit, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { ask, toast } from '../../dialogs.js';
import { editObject, filled, picker, removeObject, section, select } from '../../editor.js';
import { changed } from '../../forms.js';
import { t } from '../../i18n.js';
import { displayName } from '../../usernames.js';
import { telephone } from '../../words.js';
import { userRecording } from '../recordingsettings.js';
import { accountField, isManager, isOperator, onlyAccount } from './frame.js';
import { showPhoneSettings } from './secrets.js';

/**
 * @typedef {object} User
 * @property {string} username
 * @property {string} realm
 * @property {string} accountId
 * @property {string} [accountName]
 * @property {boolean} callsOut
 * @property {string} [name]
 * @property {string} [number]
 * @property {string} [extension]
 * @property {string} [pickupGroup]
 * @property {'on' | 'off'} [voiceMail]
 * @property {'always' | 'off'} [recordCalls]
 * @property {string} [email]
 * @property {boolean} [pbx]
 * @property {string} [pbxAddress]
 * @property {string} [pbxSecondAddress]
 * @property {boolean} [pbxTrustUdp]
 * @property {number} [pbxChannels]
 * @property {string} [pbxFallback]
 * @property {Record<'always' | 'busy' | 'noAnswer' | 'unregistered' | 'mobile', string>} [forwarding]
 * @property {Phone[]} [phones]
 */

/** @typedef {{agent?: string, source: string, transport: string, push?: string, device?: string, until: string}} Phone */

/** @type {(user: {username: string, realm?: string}, ...parts: string[]) => string} a user's address in the API */
export const userPath = (user, ...parts) => path('sip-users', user.username, ...parts) + '?realm=' + encodeURIComponent(user.realm ?? '');

/** @type {(user: {username: string, realm?: string}) => string} */
export const userPage = ({ username, realm }) => path('users', 'show', username, ...realm ? [realm] : []);

const inputs = inputsOf('sip-users');
const nameField = inputs.one('name');
const payerHint = { says: t('It pays for the user’s calls.') };

/** @param {import('../../editor.js').Attributes} [attributes] */
export const extensionField = attributes =>
  inputs.one('extension', { inputmode: 'numeric', pattern: ' *[0-9]{1,6} *', title: t('Enter up to six digits.'), ...attributes });

const pbxSection = () => section(t('PBX'), ...inputs.section('pbx'));

const rareFields = () => [
  picker(t('Caller ID'), 'number', { path: '/numbers', name: n => telephone(n.number) },
    { says: t('One of the customer’s access numbers. Empty: the account’s caller ID.') }),
  select(t('Unanswered calls go to voice mail'), 'voiceMail',
    [['default', t('As in the office settings')], ['on', t('Yes')], ['off', t('No')]]),
  userRecording(),
  inputs.one('email', { type: 'email' }),
  ...inputs.section('more'),
];

/** @param {import('./frame.js').Customer} [customer] */
export async function addUser(customer) {
  const says = isOperator() ? 'The phone signs in with it. It is unique among all customers, or in its customer’s SIP domain.'
    : t('Such as ann. Unless you have your own SIP domain, a suffix is added that makes it unique.');
  const fields = [
    nameField, inputs.one('username', { autocapitalize: 'none', autocomplete: 'off', says }),
    extensionField(), accountField(customer?.id, payerHint), ...inputs.section('settings'),
    section(t('More settings'), ...rareFields()), pbxSection(),
  ];
  const initial = { account: await onlyAccount(customer?.id), callsOut: true };
  const title = isManager() ? t('New phone or PBX') : 'New SIP user';
  const settings = await editObject(title, fields, initial, values => post('/sip-users', filled(values)), t('Add user'));
  if (settings) await showPhoneSettings(settings);
}

/** @param {User} user */
export async function editUser(user) {
  const signIn = section('Account and sign-in', accountField(undefined, payerHint), inputs.one('username'),
    inputs.one('password', { minlength: 8, maxlength: undefined })); // a browser would silently truncate a pasted password
  const identity = isManager() ? [] : [nameField, extensionField()]; // a manager changes them for the whole employee
  const fields = [...identity, ...inputs.section('settings'), ...rareFields(), pbxSection(), isOperator() && signIn];
  const old = {
    name: '', extension: '', pickupGroup: '', email: '', voiceMail: 'default', password: '', recordCalls: '',
    pbx: false, pbxAddress: '', pbxSecondAddress: '', pbxTrustUdp: false, pbxChannels: 0, pbxFallback: '',
    ...user, account: user.accountName, number: user.number ? telephone(user.number) : '',
  };
  const saved = await editObject(t('Edit {name}', { name: displayName(user) }), fields, old,
    values => edit(userPath(user), changed(old, values) ?? {}));
  if (!saved) return false;
  toast(t('Saved.'));
  if (saved.username === user.username || !location.hash.startsWith('#/users/show/')) return true;
  location.hash = userPage(saved);
  return false;
}

/** @param {User} user */
export async function resetPassword(user) {
  const question = t('Reset the SIP password of {name}?', { name: displayName(user) });
  const consequence = t('The user’s phones stop working until they have the new one. Its devices keep working until you remove them.');
  if (!await ask(question, consequence, t('Reset password'), true)) return;
  await showPhoneSettings(await post(userPath(user, 'password')));
}

/** @param {User} user */
export async function removeUser(user) {
  const consequence = 'The user’s phones no longer ring, and its settings and voice messages are deleted.';
  if (await removeObject(displayName(user), userPath(user), consequence)) location.hash = '/users';
  return false;
}
