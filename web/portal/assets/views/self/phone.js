// What a SIP user needs to set up a phone.

import { get, me, post } from '../../api.js';
import { ask } from '../../dialogs.js';
import { button, h, word } from '../../dom.js';
import { t } from '../../i18n.js';
import { copy, facts, head, panel } from '../../parts.js';
import { addressRows } from '../../usernames.js';
import { telephone } from '../../words.js';
import { outsideCalls } from '../accounts/outsidecalls.js';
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
  const consequence = t('Your phones stop working until you enter the new password in each of them.') + ' ' +
    (me.personId ? '' : t('You also sign in here again.') + ' ') +
    t('A phone that was set up by a URL or a QR code keeps working: if it is lost, ask your manager to remove it.');
  if (!await ask(t('Create a new password?'), consequence, t('Create password'), true)) return false;
  const settings = await post(await ownPath('password'));
  const advice = me.personId ? t('Enter it in your phones. It is not shown again.')
    : t('Enter it in your phones, and keep it to sign in here. It is not shown again.');
  await showOnce(t('Your new password'), advice, [...addressRows(settings), [t('Password'), settings.password]]);
  return true;
}

/**
 * @param {string} text
 * @param {string} what
 */
const copyable = (text, what) => h('span', { class: 'code' }, h('b', null, text), copy(text, what));

/** @param {Setup} setup */
export const draw = setup => [
  head(t('My phone'), h('a', { href: '/phone/', target: '_blank', class: 'button main' }, t('Open the browser phone'))),
  panel(t('Your line'), facts([
    [t('Name'), setup.name], [t('Extension'), setup.extension], [t('Caller ID'), setup.number && telephone(setup.number)],
    [t('Outside calls'), outsideCalls(setup)],
  ])),
  panel(t('Phones online'), setup.phones.length === 0
    ? h('p', { class: 'empty' }, t('None. Enter the settings below in a desk phone or an app.'))
    : h('ul', { class: 'rows' }, setup.phones.map(agent => h('li', null, word(agent || t('Phone'), 'good'))))),
  panel(t('Phone settings'),
    facts([[t('SIP domain'), setup.domain && copyable(setup.domain, t('Copy the domain'))],
        [setup.domain ? t('Outbound proxy') : t('SIP server'), copyable(setup.server, t('Copy the server'))],
        [t('Username'), copyable(setup.username, t('Copy the username'))]]),
    h('p', { class: 'soft' }, t('Your password cannot be shown.'), ' ',
      !setup.mayResetPassword && t('Ask your administrator for a new one.')),
    setup.mayResetPassword && h('div', { class: 'actions' }, button(t('New password'), resetPassword))),
];
