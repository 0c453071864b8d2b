// Breakout rooms and language channels on the page of a running conference.

import { edit, path, put, remove } from '../api.js';
import { dialog } from '../dialogs.js';
import { button } from '../dom.js';
import { choice, field, tick } from '../forms.js';
import { t } from '../i18n.js';
import { span } from '../words.js';

/**
 * @typedef {{id: string, roomId: string, languages?: string[], breakout?: {rooms: number, closesAt?: string}}} Conference
 * @typedef {object} Member
 * @property {string} id
 * @property {string} role
 * @property {number} [breakoutRoom]
 * @property {boolean} [broadcasting]
 * @property {boolean} [needsHelp]
 * @property {string} [language]
 * @property {boolean} [interpreter]
 */

/** @param {number} room */
const roomName = room => room ? t('Room {number}', { number: room }) : t('Main room');

/** @param {Conference} c */
export function breakoutState({ breakout }) {
  if (!breakout) return '';
  const left = breakout.closesAt && span(Math.max(0, Date.parse(breakout.closesAt) - Date.now()) / 1000);
  const count = breakout.rooms;
  return left ? t('{count} breakout rooms for another {time}', { count, time: left }) : t('{count} breakout rooms', { count });
}

/** @param {Member} m */
export function placementWords(m) {
  const { language } = m;
  const channel = language && (m.interpreter ? t('interprets into {language}', { language }) : t('hears {language}', { language }));
  const room = m.breakoutRoom && t('in room {number}', { number: m.breakoutRoom });
  return [room, m.needsHelp && t('asks for help'), m.broadcasting && t('speaks to all rooms'), channel].filter(Boolean);
}

/** @param {Conference} c */
export function breakoutButtons(c) {
  return c.roomId && [
    button(t('Breakout rooms'), () => plan(c), { title: t('Split the conference into groups') }),
    c.breakout && button(t('Close breakout rooms'), () => remove(path('conferences', c.id, 'breakout')),
      { title: t('Brings everybody back') }),
  ];
}

/**
 * @param {Conference} c
 * @param {Member} m
 * @param {string} name
 */
export function placementButtons(c, m, name) {
  const mayBroadcast = c.breakout && m.role === 'moderator' && (m.broadcasting || !m.breakoutRoom);
  return [
    c.breakout && button(t('Move'), () => move(c, m, name), {}),
    mayBroadcast && button(m.broadcasting ? t('Stop broadcast') : t('Broadcast'),
      () => edit(path('participants', m.id), { broadcasting: !m.broadcasting }), { title: t('All rooms hear and see this moderator') }),
    c.languages && button(t('Language'), () => chooseLanguage(c, m, name), {}),
  ];
}

/** @type {(title: string, fields: unknown[], yes: string, send: (data: FormData) => Promise<unknown>) => Promise<boolean>} */
const submitted = async (title, fields, yes, send) => await dialog(title, fields, yes, false, send) !== null;

/** @param {Conference} c */
function plan(c) {
  const timer = c.breakout ? t('Empty: no change. 0: no timer.') : t('Empty: no timer.');
  return submitted(t('Breakout rooms'), [
    field(t('Number of rooms'), 'rooms', c.breakout?.rooms ?? 2, { type: 'number', min: 1, max: 50, required: true }),
    field(t('Close after (minutes)'), 'minutes', '', { type: 'number', min: 0, max: 1440, says: timer }),
    tick(t('Distribute the main room’s guests evenly'), 'distribute', !c.breakout, {}),
  ], c.breakout ? t('Apply') : t('Open rooms'), data => put(path('conferences', c.id, 'breakout'), {
    rooms: Number(data.get('rooms')), distribute: data.has('distribute'),
    seconds: data.get('minutes') ? 60 * Number(data.get('minutes')) : undefined,
  }));
}

/** @type {(c: Conference, m: Member, name: string) => Promise<boolean>} */
function move(c, m, name) {
  const rooms = Array.from({ length: (c.breakout?.rooms ?? 0) + 1 }, (_, room) => [String(room), roomName(room)]);
  return submitted(t('Move {name}', { name }), [choice(t('To|place'), 'room', String(m.breakoutRoom ?? 0), rooms, {})], t('Move'),
    data => edit(path('participants', m.id), { breakoutRoom: Number(data.get('room')) }));
}

/** @type {(c: Conference, m: Member, name: string) => Promise<boolean>} */
function chooseLanguage(c, m, name) {
  return submitted(t('Language: {name}', { name }), [
    choice(t('Channel'), 'language', m.language ?? '', [['', t('The original')], ...(c.languages ?? []).map(tag => [tag, tag])], {}),
    tick(t('Interprets into this channel'), 'interpreter', m.interpreter, { says: t('An interpreter starts by unmuting itself.') }),
  ], t('Save'), data => edit(path('participants', m.id),
    { language: data.get('language'), interpreter: Boolean(data.get('language')) && data.has('interpreter') }));
}
