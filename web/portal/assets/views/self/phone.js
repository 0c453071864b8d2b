// What a SIP user needs to set up a phone.

import { get, post } from '../../api.js';
import { ask } from '../../dialogs.js';
import { button, h, word } from '../../dom.js';
import { copy, facts, head, panel } from '../../parts.js';
import { addressRows } from '../../usernames.js';
import { telephone } from '../../words.js';
import { showOnce } from '../office/secrets.js';
import { ownPath } from './user.js';

/**
 * @typedef {object} Setup
 * @property {string} server
 * @property {string} username
 * @property {string} [domain]
 * @property {string} [name]
 * @property {string} [extension]
 * @property {string} [number]
 * @property {boolean} callsOut
 * @property {boolean} mayResetPassword
 * @property {string[]} phones
 */

export const every = 5000;

/** @returns {Promise<Setup>} */
export const load = async () => get(await ownPath('setup'));

async function resetPassword() {
  const consequence = 'Your phones stop working until you enter the new password in each of them. You also sign in here again. ' +
    'A phone that was set up by a URL or a QR code keeps working: if it is lost, ask your manager to remove it.';
  if (!await ask('Create a new password?', consequence, 'Create password', true)) return false;
  const settings = await post(await ownPath('password'));
  await showOnce('Your new password', 'Enter it in your phones, and keep it to sign in here. It is not shown again.',
    [...addressRows(settings), ['Password', settings.password]]);
  return true;
}

/**
 * @param {string} text
 * @param {string} what
 */
const copyable = (text, what) => h('span', { class: 'code' }, h('b', null, text), copy(text, what));

/** @param {Setup} setup */
export const draw = setup => [
  head('My phone', h('a', { href: '/phone/', target: '_blank', class: 'button main' }, 'Open the browser phone')),
  panel('Your line', facts([
    ['Name', setup.name], ['Extension', setup.extension], ['Caller ID', setup.number && telephone(setup.number)],
    ['Outside calls', setup.callsOut ? 'Allowed' : 'Not allowed'],
  ])),
  panel('Phones online', setup.phones.length === 0 ? h('p', { class: 'empty' }, 'None. Enter the settings below in a desk phone or an app.')
    : h('ul', { class: 'rows' }, setup.phones.map(agent => h('li', null, word(agent || 'Phone', 'good'))))),
  panel('Phone settings',
    facts([['SIP domain', setup.domain && copyable(setup.domain, 'the domain')],
        [setup.domain ? 'Outbound proxy' : 'SIP server', copyable(setup.server, 'the server')],
        ['Username', copyable(setup.username, 'the username')]]),
    h('p', { class: 'soft' }, 'Your password cannot be shown. ', !setup.mayResetPassword && 'Ask your administrator for a new one.'),
    setup.mayResetPassword && h('div', { class: 'actions' }, button('New password', resetPassword))),
];
