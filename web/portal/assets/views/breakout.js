// Breakout rooms and language channels on the page of a running conference.

import { edit, path, put, remove } from '../api.js';
import { dialog } from '../dialogs.js';
import { button } from '../dom.js';
import { choice, field, tick } from '../forms.js';
import { count, span } from '../words.js';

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
const roomName = room => room ? `Room ${room}` : 'Main room';

/** @param {Conference} c */
export function breakoutState({ breakout }) {
  if (!breakout) return '';
  const left = breakout.closesAt && span(Math.max(0, Date.parse(breakout.closesAt) - Date.now()) / 1000);
  return count(breakout.rooms, 'breakout room') + (left ? ` for another ${left}` : '');
}

/** @param {Member} m */
export function placementWords(m) {
  const language = m.language && `${m.interpreter ? 'interprets into' : 'hears'} ${m.language}`;
  const room = m.breakoutRoom && `in room ${m.breakoutRoom}`;
  return [room, m.needsHelp && 'asks for help', m.broadcasting && 'speaks to all rooms', language].filter(Boolean);
}

/** @param {Conference} c */
export function breakoutButtons(c) {
  return c.roomId && [
    button('Breakout rooms', () => plan(c), { title: 'Split the conference into groups' }),
    c.breakout && button('Close breakout rooms', () => remove(path('conferences', c.id, 'breakout')), { title: 'Brings everybody back' }),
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
    c.breakout && button('Move', () => move(c, m, name), {}),
    mayBroadcast && button(m.broadcasting ? 'Stop broadcast' : 'Broadcast',
      () => edit(path('participants', m.id), { broadcasting: !m.broadcasting }), { title: 'All rooms hear and see this moderator' }),
    c.languages && button('Language', () => chooseLanguage(c, m, name), {}),
  ];
}

/** @type {(title: string, fields: unknown[], yes: string, send: (data: FormData) => Promise<unknown>) => Promise<boolean>} */
const submitted = async (title, fields, yes, send) => await dialog(title, fields, yes, false, send) !== null;

/** @param {Conference} c */
function plan(c) {
  const timer = c.breakout ? 'Empty: no change. 0: no timer.' : 'Empty: no timer.';
  return submitted('Breakout rooms', [
    field('Number of rooms', 'rooms', c.breakout?.rooms ?? 2, { type: 'number', min: 1, max: 50, required: true }),
    field('Close after (minutes)', 'minutes', '', { type: 'number', min: 0, max: 1440, says: timer }),
    tick('Distribute the main room’s guests evenly', 'distribute', !c.breakout, {}),
  ], c.breakout ? 'Apply' : 'Open rooms', data => put(path('conferences', c.id, 'breakout'), {
    rooms: Number(data.get('rooms')), distribute: data.has('distribute'),
    seconds: data.get('minutes') ? 60 * Number(data.get('minutes')) : undefined,
  }));
}

/** @type {(c: Conference, m: Member, name: string) => Promise<boolean>} */
function move(c, m, name) {
  const rooms = Array.from({ length: (c.breakout?.rooms ?? 0) + 1 }, (_, room) => [String(room), roomName(room)]);
  return submitted(`Move ${name}`, [choice('To', 'room', String(m.breakoutRoom ?? 0), rooms, {})], 'Move',
    data => edit(path('participants', m.id), { breakoutRoom: Number(data.get('room')) }));
}

/** @type {(c: Conference, m: Member, name: string) => Promise<boolean>} */
function chooseLanguage(c, m, name) {
  return submitted(`Language: ${name}`, [
    choice('Channel', 'language', m.language ?? '', [['', 'The original'], ...(c.languages ?? []).map(tag => [tag, tag])], {}),
    tick('Interprets into this channel', 'interpreter', m.interpreter, { says: 'An interpreter starts by unmuting itself.' }),
  ], 'Save', data => edit(path('participants', m.id),
    { language: data.get('language'), interpreter: Boolean(data.get('language')) && data.has('interpreter') }));
}
