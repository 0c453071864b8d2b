// The home page of a member: start a meeting, schedule one, and see those that are on or come next.

import { all, get, me, path } from '../api.js';
import { toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { editObject, integer, list, select, text } from '../editor.js';
import { t } from '../i18n.js';
import { query } from '../listing.js';
import { head, link, panel, toClipboard } from '../parts.js';
import { between } from '../words.js';
import { live } from './live.js';
import { createRoom } from './rooms/create.js';
import { loadInvitation, sendInvitation } from './rooms/invitation.js';
import { join, joinButton } from './rooms/join.js';
import { repeats, tomorrow } from './rooms/times.js';
import { softphoneLink } from './self/user.js';

/** @typedef {{id: string, name: string, schedule?: {next: {start: string, end: string}[]}}} Room */

export const every = 5000;

/** Guests cannot meet without their host, at the company's cost. */
const hosted = { moderated: true, endGraceSeconds: 60 };

export async function load() {
  const [rooms, running] = await Promise.all([all('/rooms'), get('/conferences?newest=true')]);
  return { rooms, running: running.items };
}

/** @param {{rooms: Room[], running: {roomId: string}[]}} data */
export function draw({ rooms, running }) {
  const start = (/** @type {Room} */ room) => Date.parse(room.schedule?.next[0]?.start ?? '');
  const overdue = rooms.filter(room => room.schedule && !start(room) && running.some(c => c.roomId === room.id));
  return [
    head(t('Meetings'), button(t('Start a meeting'), () => join(personalRoom), { class: 'main' }), button(t('Schedule|verb'), schedule),
      softphoneLink()),
    running.length > 0 && h('section', { key: 'now' }, h('h2', null, t('On now')), h('div', { class: 'cards' }, running.map(live))),
    overdue.length > 0 && roomList(t('Running over'), overdue, ''),
    roomList(t('Upcoming'), rooms.filter(start).sort((a, b) => start(a) - start(b)), t('You have not scheduled a meeting.')),
    roomList(t('Open at any time'), rooms.filter(room => !room.schedule),
      t('Start a meeting to get a room of your own, whose link stays valid.')),
  ];
}

/** @type {(title: string, rooms: Room[], ifEmpty: string) => Node} */
const roomList = (title, rooms, ifEmpty) =>
  panel(title, rooms.length > 0 ? h('ul', { class: 'rows meetings' }, rooms.map(row)) : h('p', { class: 'soft' }, ifEmpty));

/** @param {Room} room */
const row = room => h('li', { key: room.id },
  h('span', null, link(path('rooms', room.id), room.name), room.schedule?.next[0] && h('small', null, between(room.schedule.next[0]))),
  h('span', { class: 'actions' },
    button(t('Copy link'), async () => toClipboard((await loadInvitation(room.id)).link, t('Copied the link.')),
      { 'aria-label': t('Copy link to {name}', { name: room.name }) }),
    joinButton(room)));

/** @returns {Promise<Room>} the room that is named after the person, which is created at its first use */
async function personalRoom() {
  const name = `${[...me.name].slice(0, 50).join('')}’s room`; // not translated, because the room is found by it
  /** @type {{items: Room[]}} */
  const { items } = await get('/rooms' + query({ name }));
  return items.find(room => !room.schedule) ?? createRoom({ name, ...hosted });
}

async function schedule() {
  const zone = Intl.DateTimeFormat().resolvedOptions().timeZone;
  const made = await editObject(t('Schedule a meeting'), [
    text(t('Title'), 'name', { required: true, maxlength: 255 }),
    text(t('Start|time'), 'start', { type: 'datetime-local', required: true, says: zone }),
    integer(t('Duration (minutes)'), 'minutes', { required: true, min: 10, max: 1440, says: t('The meeting may run longer.') }),
    select(t('Repeat'), 'repeat', repeats),
    list(t('Invite'), 'to', { says: t('E-mail addresses, one per line. You can also invite people later.') }),
  ], { start: tomorrow(), minutes: 60 }, async ({ name, start, minutes, repeat, to }) => ({
    to, room: await createRoom({ name, ...hosted, schedule: { start, zone, repeat, lengthSeconds: minutes * 60 } }),
  }), t('Schedule|verb'));
  if (!made) return false;
  const failure = made.to.length > 0 && await sendInvitation(made.room, made.to).catch(error => error);
  // A change of page removes the toasts of failures.
  if (failure) {
    const values = { name: made.room.name, reason: failure.message.replace(/\.$/, '') };
    toast(t('{name} is scheduled, but nobody was invited: {reason}. Open it to invite people.', values), true);
  } else {
    location.hash = path('rooms', made.room.id);
  }
  return Boolean(failure);
}
