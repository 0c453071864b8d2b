import { get, me, path } from '../api.js';
import { h, time, word, source } from '../dom.js';
import { t } from '../i18n.js';
import { head, link } from '../parts.js';
import { Listing } from '../listing.js';
import { since } from '../words.js';
import * as running from './running.js';
import * as ended from './ended.js';
import { customerNote, isId, loadCustomer } from './customerfilter.js';

// #/conferences/ID is one conference. #/conferences lists the live ones and #/conferences/past all; both may be followed by
// /of/CUSTOMER_ID, or /of/TEXT to search. #/conferences/past/ROOM_ID lists those of a room.

const listing = new Listing(t('Search conferences'));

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
  const filters = { newest: 'true', ended: history ? 'true' : '', room: roomId, withoutCalls: roomId ? '' : 'true',
    [isId(of) ? 'customer' : 'search']: of };
  const [page, customer, room] = await Promise.all([listing.load('/conferences', filters), loadCustomer(what, of), roomId && findRoom(roomId)]);
  return { page, customer, room: room ?? (roomId && { name: page.items[0]?.roomName || t('a removed room') }), history };
}

/** findRoom returns undefined for a removed room or an ad-hoc conference, whose history remains. */
const findRoom = id => get(path('rooms', id)).catch(error => { if (error.status !== 404) throw error; });

export const draw = (data, id) => isList(id) ? overview(data) : (data.phase === 'ended' ? ended : running).draw(data);

function overview({ page, customer, room, history }) {
  const of = customer ? path('of', customer.id) : '';
  const tab = (to, title, current) => link(to + of, title, { 'aria-current': current && 'page' });
  return [
    head(room ? t('Conferences of {name}', { name: room.name }) : t('Conferences'),
      room?.id && link(path('rooms', room.id), t('View room'), { class: 'button' })),
    !room && h('nav', { class: 'views', 'aria-label': t('Conferences') },
      tab('/conferences', t('Live'), !history), tab('/conferences/past', t('History'), history)),
    customerNote(customer, 'conferences'),
    source(page.fromNodes),
    listing.draw(page, [
      [t('Room'), c => link(path('conferences', c.id), c.roomName || t('Two-party call'))],
      [t('Started'), c => time(c.startedAt)],
      [t('Duration'), c => history && !c.endedAt ? word(t('In progress'), 'on') : since(c.startedAt, c.endedAt)],
      me.role === 'operator' && ['Node', c => [`${c.focus.site} ${c.focus.node}`,
        !c.endedAt && c.kind === 'local' && word(' (its home site cannot be reached)', 'warn')]],
    ].filter(Boolean), [history ? t('There have been no conferences yet.') : t('No conference is in progress.'),
      ' ', t('One begins when somebody joins a room.'), ' ', link('/rooms' + of, t('All rooms'))]),
  ];
}
