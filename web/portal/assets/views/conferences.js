import { get, me, path } from '../api.js';
import { h, time, word, source } from '../dom.js';
import { head, link } from '../parts.js';
import { Listing } from '../listing.js';
import { since } from '../words.js';
import * as running from './running.js';
import * as ended from './ended.js';
import { customerNote, isId, loadCustomer } from './customerfilter.js';

// #/conferences/ID is one conference. #/conferences lists the live ones and #/conferences/past all; both may be followed by
// /of/CUSTOMER_ID, or /of/TEXT to search. #/conferences/past/ROOM_ID lists those of a room.

const listing = new Listing('conferences');

let over = false; // the one that is shown changes no more, but for records that come late
export const every = id => id === 'past' ? 0 : over || listing.searching ? 30000 : 2000;

const isList = id => !id || id === 'of' || id === 'past';

export async function load(id, ...rest) {
  over = false;
  if (isList(id)) return id === 'past' ? list(true, ...rest) : list(false, id, ...rest);
  const conference = await get(path('conferences', id));
  over = conference.phase === 'ended';
  return (over ? ended : running).load(conference);
}

async function list(history, what, of) {
  const roomId = isId(what) ? what : undefined;
  const filters = { newest: 'true', ended: history ? 'true' : '', room: roomId, [isId(of) ? 'customer' : 'search']: of };
  const [page, customer, room] = await Promise.all([listing.load('/conferences', filters), loadCustomer(what, of), roomId && findRoom(roomId)]);
  return { page, customer, room: room ?? (roomId && { name: page.items[0]?.roomName || 'a removed room' }), history };
}

/** findRoom returns undefined for a removed room or an ad-hoc conference, whose history remains. */
const findRoom = id => get(path('rooms', id)).catch(error => { if (error.status !== 404) throw error; });

export const draw = (data, id) => isList(id) ? overview(data) : (data.phase === 'ended' ? ended : running).draw(data);

function overview({ page, customer, room, history }) {
  const of = customer ? path('of', customer.id) : '';
  const tab = (to, title, current) => link(to + of, title, { 'aria-current': current && 'page' });
  return [
    head(room ? `Conferences of ${room.name}` : 'Conferences', room?.id && link(path('rooms', room.id), 'View room', { class: 'button' })),
    !room && h('nav', { class: 'views', 'aria-label': 'Conferences' }, tab('/conferences', 'Live', !history), tab('/conferences/past', 'History', history)),
    customerNote(customer, 'conferences'),
    source(page.fromNodes),
    listing.draw(page, [
      ['Room', c => link(path('conferences', c.id), c.roomName || 'Two-party call')],
      ['Started', c => time(c.startedAt)],
      ['Duration', c => history && !c.endedAt ? word('In progress', 'on') : since(c.startedAt, c.endedAt)],
      me.role === 'operator' && ['Node', c => [`${c.focus.site} ${c.focus.node}`,
        !c.endedAt && c.kind === 'local' && word(' (its home site cannot be reached)', 'warn')]],
    ].filter(Boolean), [history ? 'There have been no conferences yet.' : 'No conference is in progress.',
      ' One begins when somebody joins a ', link('/rooms' + of, 'room'), '.']),
  ];
}
