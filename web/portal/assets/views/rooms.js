import { get, isEmployee, me, remove, path } from '../api.js';
import { h, button, word } from '../dom.js';
import { rich, t } from '../i18n.js';
import { head, panel, link, copy } from '../parts.js';
import { between, telephone } from '../words.js';
import { ask, toast } from '../dialogs.js';
import { Listing, query } from '../listing.js';
import { customerNote, isId, loadCustomer } from './customerfilter.js';
import { live } from './live.js';
import { past } from './past.js';
import { invitationPanels, loadInvitation } from './rooms/invitation.js';
import { joinButton } from './rooms/join.js';
import { loadOwner, ownerPanel } from './rooms/owner.js';
import { inWords } from './roomwords.js';

const listing = new Listing(t('Search rooms'));

let form; // the module of the form, once somebody wants it

export const every = (id, what) => id === 'new' || what === 'edit' ? 0 : listing.searching ? 30000 : 3000;

export async function load(id, what, customer) {
  if (!id || id === 'of') return list(isId(what) ? { customer: what } : { search: what });
  if (id === 'by') return { ...await list({ owner: what }), owner: await get(path('people', what)) };
  if (id === 'new' || what === 'edit') {
    form = await import('./roomform.js');
    if (what === 'of') return form.load(undefined, customer);
    return form.load(id === 'new' ? what : id);
  }
  const [room, running, ended] = await Promise.all([get(path('rooms', id)), get('/conferences?room=' + encodeURIComponent(id)),
    get('/conferences?ended=true&newest=true&limit=6&room=' + encodeURIComponent(id))]);
  const [invitation, owner] = may() ? await Promise.all([loadInvitation(id), !isEmployee() && loadOwner(id)]) : [];
  const states = await Promise.all(running.items.map(c => get(path('conferences', c.id))));
  return { room, invitation, owner, states, ended: ended.items.filter(c => c.endedAt) };
}

async function list(filters) {
  const [rooms, customer, running] = await Promise.all([listing.load('/rooms', filters), loadCustomer('of', filters.customer),
    get('/conferences' + query({ customer: filters.customer, newest: 'true', limit: '1000' }))]);
  return { rooms, customer, on: new Set(running.items.map(c => c.roomId)) };
}

export function draw(data, id, what) {
  if (!id || id === 'of' || id === 'by') return overview(data);
  return id === 'new' || what === 'edit' ? form.draw(data, id !== 'new') : one(data);
}

const may = () => me.role !== 'readonly';

const opening = ({ schedule }) =>
  !schedule ? t('At any time') : schedule.next[0] ? between(schedule.next[0]) : t('No upcoming conferences');

const overview = ({ rooms, customer, owner, on }) => [
  head(owner ? t('Rooms of {name}', { name: owner.name }) : t('Rooms'),
    may() && !owner && [!isEmployee() && link('/spreadsheets/rooms', t('Spreadsheet'), { class: 'button' }),
    link(customer ? path('rooms', 'new', 'of', customer.id) : '/rooms/new', t('New room'), { class: 'button main' })]),
  customerNote(customer, 'rooms'),
  listing.draw(rooms, [
    [t('Room'), r => link(path('rooms', r.id), r.name)],
    me.role === 'operator' && !customer && [t('Customer'), r => r.customerName],
    [t('Guest code'), r => r.guestCode && h('span', { class: 'code' }, h('b', null, r.guestCode),
      copy(r.guestCode, t('Copy the guest code of {name}', { name: r.name })))],
    [t('Open|state'), r => on.has(r.id) ? word(t('In progress'), 'on') : opening(r)],
    ['', r => h('div', { class: 'actions' }, joinButton(r))],
  ].filter(Boolean), owner ? t('This person owns no rooms.') :
    [t('There are no rooms yet. A room is where people meet, by phone or in a browser.'), ' ',
      may() && t('Create one, and send its invitation.')]),
];

const one = ({ room, invitation, owner, states, ended }) => [
  head(room.name, joinButton(room, 'main'), may() && [link(path('rooms', room.id, 'edit'), t('Edit'), { class: 'button' }),
    link(path('rooms', 'new', room.id), t('Copy'), { class: 'button' }),
    button(t('Remove'), () => drop(room), { class: 'danger' })]),
  states.length > 0 && h('div', { class: 'cards', key: 'now' }, states.map(live)),
  h('div', { class: 'columns' }, h('div', null, panel(t('Codes'),
    h('p', { class: 'codes' }, code(t('Guests'), room.guestCode, t('Copy the code for guests of {name}', { name: room.name })),
      code(t('Moderators'), room.hostCode, t('Copy the code for moderators of {name}', { name: room.name }))),
    invitation?.numbers.length === 0 && h('p', { class: 'soft' }, t('This room has no phone number. People join by its link.')),
    invitation?.numbers.length > 0 && h('p', { class: 'soft' },
      rich('Call {numbers} and enter the code.', { numbers: anyOf(invitation.numbers) }))),
  invitation && invitationPanels(room, invitation)), h('div', null, room.schedule && panel(t('Next conferences'),
    h('ul', { class: 'rows' }, room.schedule.next.map(o => h('li', { key: o.start }, between(o))),
    room.schedule.next.length === 0 && h('li', null, t('No upcoming conferences.')))),
  panel(t('Settings'), h('ul', { class: 'points' }, inWords(room).map(text => h('li', null, text))),
    room.calls?.length > 0 && h('p', null,
      t('When a conference begins, the room calls {numbers}.', { numbers: room.calls.map(telephone).join(', ') }))),
  owner && ownerPanel(room, owner),
  panel(t('Past conferences'), past(ended), ended.length > 0 && link(path('conferences', 'past', room.id), t('View all'))))),
];

const anyOf = numbers => numbers.map(n => [h('b', { class: 'nowrap' }, n.number), n.country && ` (${n.country})`])
  .reduce((numbers, number) => rich('{numbers}, or {number}', { numbers, number }));

const code = (who, digits, label) => digits && h('span', { class: 'big code' }, who, h('b', null, digits), copy(digits, label));

async function drop(room) {
  if (!await ask(t('Remove {name}?', { name: room.name }),
    t('Nobody can call in any more, and its codes may be given to another room. Past conferences, recordings and usage stay.'),
    t('Remove'), true)) return false;
  await remove(path('rooms', room.id));
  toast(t('Removed {name}.', { name: room.name }));
  location.hash = '/rooms';
  return false;
}
