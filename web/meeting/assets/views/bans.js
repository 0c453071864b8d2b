// Removing a participant, and the moderators' list of those who are kept out.

import { confirmed, create, element, keyedList, setText } from '../dom.js';
import { t } from '../i18n.js';
import { isBrowser, translateMark } from '../language.js';

/** @typedef {import('../meeting.js').Meeting} Meeting */

/**
 * @param {'ban' | 'lobby'} name
 * @param {string} hint
 * @param {boolean} checked
 */
function option(name, hint, checked) {
  const input = create('input', { id: `remove-${name}`, type: 'checkbox', role: 'switch', checked });
  const words = create('span', { className: 'name' }, t(`bans.${name}`), create('span', { className: 'soft small' }, hint));
  return { input, label: create('label', { className: 'switch' }, words, input) };
}

/**
 * @param {Meeting} meeting
 * @param {import('../meeting.js').Person} person
 */
export async function askToRemove(meeting, person) {
  const { canRestrict = false, lobby: hasLobby } = meeting.self;
  const limits = t(isBrowser(person.name) ? 'bans.browser-hint' : 'bans.phone-hint');
  const ban = option('ban', person.host ? `${t('bans.moderator-hint')} ${limits}` : limits, canRestrict);
  const lobby = option('lobby', t('bans.lobby-hint'), false);
  const details = [canRestrict ? ban.label : create('p', {}, t('bans.unrecognizable')), ...hasLobby ? [] : [lobby.label]];
  const question = t('people.remove-question', { name: person.name });
  if (!await confirmed(question, t('people.remove-confirm'), 'danger', details)) return;
  if (lobby.input.checked) meeting.command('lobby', { on: true });
  meeting.command('remove', { id: person.id, on: ban.input.checked });
}

/** @param {import('../main.js').Page} page */
export function bansView({ meeting }) {
  const draw = keyedList(element('bans'), () => banRow(meeting));
  return () => {
    element('bans-section').hidden = !meeting.banned.length;
    draw(meeting.banned);
  };
}

/** @param {Meeting} meeting */
function banRow(meeting) {
  const name = create('bdi'), note = create('span', { className: 'soft small' }), lift = create('button');

  /** @param {import('../meeting.js').Ban} ban */
  function update(ban) {
    setText(name, translateMark(ban.name));
    setText(note, ban.unrecognizable ? t('bans.unrecognizable') : '');
    setText(lift, t('bans.lift'));
    lift.hidden = Boolean(ban.unrecognizable);
    lift.ariaLabel = `${t('bans.lift')}: ${name.textContent}`;
    lift.onclick = () => {
      meeting.command('unban', { id: ban.id });
      element('panel-title').focus(); // the row is about to disappear
    };
  }
  return { root: create('li', {}, create('span', { className: 'name' }, name, note), lift), update };
}
