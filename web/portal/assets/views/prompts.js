// What customers have recorded for their callers.

import { get, me, request, remove, token, path } from '../api.js';
import { h, button, time } from '../dom.js';
import { t } from '../i18n.js';
import { FieldError } from '../fielderrors.js';
import { head } from '../parts.js';
import { choice, field } from '../forms.js';
import { dialog, ask, toast } from '../dialogs.js';
import { picker } from '../editor.js';
import { locale } from '../language.js';
import { Listing, query } from '../listing.js';
import { span } from '../words.js';
import { customerId, customerNote, loadCustomer } from './customerfilter.js';

export const every = 0;

let sentences; // what the system says, which does not change

const listing = new Listing(t('Search prompts'));

export async function load(what, id) {
  const [prompts, customer, said] = await Promise.all([listing.load('/prompts', { customer: id }), loadCustomer(what, id), sentences ?? get('/sentences')]);
  sentences = said;
  return { prompts, customer };
}

const may = () => me.role !== 'readonly';

const names = { music: t('Music on hold'), 'room-name': t('Room name') };

const heardAs = p => p.roomName ? t('The name of {room}', { room: p.roomName }) : names[p.name] ?? sentences.items.find(s => s.name === p.name)?.text ??
  p.name.replace(/^custom-menu-greeting-.*/, t('The greeting of a menu'));

const language = tag => { try { return new Intl.DisplayNames(locale(), { type: 'language' }).of(tag); } catch { return tag; } };

export const draw = ({ prompts, customer }) => [
  head(t('Prompts'), may() && button(t('Upload a prompt'), () => add(customer), { class: 'main' })),
  customerNote(customer, 'prompts'),
  listing.around(prompts,
    h('div', { class: 'panel' }, h('ul', { class: 'rows' }, prompts.items.map(p => h('li', { key: p.id, class: 'recording' },
      h('div', null, h('strong', null, heardAs(p)), h('span', { class: 'soft' }, [me.role === 'operator' && p.customerName, p.language && language(p.language), span(p.lengthSeconds), p.file].filter(Boolean).join(', '), ', ', time(p.createdAt))),
      h('div', { class: 'actions' }, button(t('Play'), event => play(p, event.target.closest('li').querySelector('.player')), { class: 'main' }), may() && button(t('Remove'), () => drop(p))),
      h('div', { class: 'player', own: true }))))),
    t('Callers hear the built-in prompts and music. You can replace them with your own.')),
];

/** sounds shows a sound, and plays it. */
function sounds(box, src) {
  const audio = h('audio', { controls: true, src, 'aria-label': t('What callers hear') });
  box.replaceChildren(audio);
  audio.play().catch(() => {}); // browsers may want another click
}

async function play(p, box) {
  const url = path('prompts', p.id, 'sound');
  sounds(box, token.get() ? URL.createObjectURL(await (await request('GET', url)).blob()) : '/api/v1' + url);
  return false;
}

/** hear plays the file that was chosen as callers would hear it, or says what is wrong with it. */
async function hear({ target }) {
  const form = target.form, box = form.querySelector('.player'), [file] = form.elements.file.files;
  form.elements.room?.closest('label').toggleAttribute('hidden', form.elements.name.value !== 'room-name');
  if (!file || target.name !== 'file') return;
  box.replaceChildren(h('p', { class: 'wait' }, t('Listening …')));
  try {
    const q = new URLSearchParams({ name: form.elements.name.value, file: file.name });
    sounds(box, URL.createObjectURL(await (await request('POST', '/prompts/trials?' + q, file)).blob()));
  } catch (e) {
    box.replaceChildren(h('p', { role: 'alert', class: 'bad' }, e.message));
  }
}

/** roomId returns the id of the room whose name or guest code was entered. */
async function roomId(text, customer) {
  if (!text) throw new FieldError('room', t('Choose a room.'));
  let { items } = await get('/rooms' + query({ name: text, customer, limit: '2' }));
  if (items.length === 0) items = (await get('/rooms' + query({ search: text, customer }))).items.filter(r => r.guestCode === text);
  if (items.length === 1) return items[0].id;
  throw new FieldError('room', items.length ? t('Several rooms are called {name}. Enter the guest code instead.', { name: text })
    : t('No room is called {name}. Choose one of the suggestions.', { name: text }));
}

async function add(customer) {
  const operator = me.role === 'operator';
  const room = picker(t('Room'), 'room', { path: '/rooms', filters: { customer: customer?.id } }).draw({});
  room[0].hidden = true;
  let kept;
  const done = await dialog(t('Upload a prompt'), [
    choice(t('Replaces'), 'name', 'music', [...Object.entries(names), ...sentences.items.map(s => [s.name, s.text])], { onchange: hear }),
    operator && picker(t('Customer'), 'customer', { path: '/customers' }, { required: true }).draw({ customer: customer?.name }),
    room,
    field(t('Language'), 'language', '', { maxlength: 35, placeholder: t('any language'), says: t('Such as en or de.') }),
    field(t('File'), 'file', null, { type: 'file', required: true, accept: 'audio/*,.wav,.au,.mp3,.ulaw,.alaw', onchange: hear, says: t('WAV, MP3, .au or G.711. You hear it here before your callers do.') }),
    h('div', { class: 'player', own: true }),
  ], t('Upload'), false, async given => {
    const name = given.get('name'), file = given.get('file');
    const q = new URLSearchParams({ name, file: file.name, language: name === 'music' ? '' : given.get('language') });
    const owner = operator ? await customerId(given.get('customer').trim()) : undefined;
    if (name === 'room-name') q.set('room', await roomId(given.get('room').trim(), owner));
    else if (owner) q.set('customer', owner);
    kept = await (await request('POST', '/prompts?' + q, file)).json();
  });
  if (done) toast(kept.note ?? t('The next caller hears it.'), Boolean(kept.note));
}

async function drop(p) {
  if (!await ask(t('Remove this prompt?'), t('Callers hear the built-in prompt again: {prompt}', { prompt: heardAs(p) }), t('Remove'), true)) return false;
  await remove(path('prompts', p.id));
  toast(t('Removed the prompt.'));
}
