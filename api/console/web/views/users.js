// A customer's SIP users, and the settings for their calls. Operators have the same settings under Customers.

import { all, edit, me, path } from '../api.js';
import { button, h, table } from '../dom.js';
import { head, link } from '../parts.js';
import { choice, field, tick } from '../forms.js';
import { dialog, toast } from '../dialogs.js';
import { telephone } from '../words.js';
import { forwardingButtons } from './forwarding.js';

/**
 * @typedef {object} User
 * @property {string} username
 * @property {string} realm
 * @property {boolean} callsOut
 * @property {string} [name]
 * @property {string} [number]
 * @property {string} [extension]
 * @property {string} [pickupGroup]
 * @property {'on' | 'off'} [voiceMail]
 * @property {string} [email]
 */

export const every = 0;

/** @returns {Promise<User[]>} */
export const load = () => all('/sip-users');

/**
 * userPath is a user's address in the API.
 * @param {User} user
 */
export const userPath = user => path('sip-users', user.username) + '?realm=' + encodeURIComponent(user.realm);

/** @type {[string, (user: User) => string | undefined][]} */
export const callingColumns = [
  ['Extension', user => user.extension],
  ['Display name', user => user.name],
  ['Caller ID', user => user.number && telephone(user.number)],
  ['Outside calls', user => user.callsOut ? 'allowed' : 'not allowed'],
];

/**
 * callingFields returns the inputs for a user's calls.
 * @param {User} [user] absent for a new one
 */
export const callingFields = user => [
  field('Display name', 'name', user?.name, { maxlength: 64, says: 'Called phones show it.' }),
  field('Caller ID', 'number', user?.number, { type: 'tel', says: 'One of the customer’s access numbers. Empty: the account’s caller ID.' }),
  tick('May dial outside numbers', 'callsOut', user?.callsOut ?? true, { says: 'The account pays, within its limits.' }),
  field('Extension', 'extension', user?.extension, { inputmode: 'numeric', pattern: '[0-9]{1,6}', says: 'Up to six digits that colleagues dial.' }),
  field('Pickup group', 'pickupGroup', user?.pickupGroup, { maxlength: 64, says: 'Users with the same name here pick up one another’s calls.' }),
  choice('Unanswered calls go to voice mail', 'voiceMail', user?.voiceMail ?? 'default',
    [['default', 'as in the office settings'], ['on', 'yes'], ['off', 'no']]),
  field('E-mail address', 'email', user?.email, { type: 'email', says: 'Of the person who uses the phone.' }),
];

/**
 * callingSettings reads the inputs of callingFields.
 * @param {FormData} form
 */
export const callingSettings = form => ({
  ...Object.fromEntries(['name', 'number', 'extension', 'pickupGroup', 'voiceMail', 'email'].map(name => [name, form.get(name)])),
  callsOut: form.has('callsOut'),
});

/** @param {User} user */
async function change(user) {
  const save = (/** @type {FormData} */ form) => edit(userPath(user), callingSettings(form));
  if (await dialog(`Edit ${user.username}`, callingFields(user), 'Save', false, save)) toast('Saved.');
}

/** @param {User} user */
const actions = user => h('div', { class: 'actions' }, forwardingButtons(user), button('Edit', () => change(user)));

/** @param {User[]} users */
export const draw = users => [
  head('SIP users', link('/office', 'Office settings', { class: 'button' })),
  table('', [
    ['Username', (/** @type {User} */ user) => user.username],
    ...callingColumns,
    ...me.role === 'readonly' ? [] : [['', actions]],
  ], users, 'You have no SIP users. The operator adds them for your desk phones and softphones.'),
];
