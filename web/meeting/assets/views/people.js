// The roster and the lobby, with a moderator's buttons for each participant.

import { create, element, keyedList, setText } from '../dom.js';
import { t } from '../i18n.js';
import { setAvatar, setIcon } from '../icons.js';
import { isBrowser, translateMark, withoutMark } from '../language.js';
import { personMenu } from './personmenu.js';

/**
 * @typedef {import('../meeting.js').Meeting} Meeting
 * @typedef {import('../meeting.js').Person} Person
 */

/** @param {import('../main.js').Page} page */
export function peopleView(page) {
  const { meeting, panels } = page;
  panels.add({ name: 'people', title: 'people.title', place: 'wide', key: 'p', badge: () => meeting.lobby.length + meeting.hands.length });
  element('lobby-view').addEventListener('click', () => panels.open('people'));
  const drawPeople = keyedList(element('people'), () => participantRow(page));
  const drawLobby = keyedList(element('lobby'), () => lobbyRow(meeting));
  let announced = meeting.people, announcedRoom = meeting.self.breakoutRoom;

  return () => {
    const { people, lobby, count } = meeting;
    const room = meeting.self.breakoutRoom; // in another room there are other people, who have not come or gone
    if (people !== announced && people.length && announced.length && room === announcedRoom) announce(announced, people);
    if (people !== announced) announcedRoom = room;
    announced = people;
    element('lobby-notice').hidden = !lobby.length || panels.current === 'people';
    if (lobby.length) setText(element('lobby-text'), t('lobby.waiting', { count: lobby.length, name: lobby[0].name }));
    if (panels.current !== 'people') return;
    element('lobby-section').hidden = !lobby.length;
    drawLobby(lobby);
    drawPeople(people);
    setText(element('unlisted'), count > people.length ? t('people.more', { count: count - people.length }) : '');
  };
}

/**
 * displayName keeps the browser mark of others, so that a typed name cannot pass for a phone number.
 * @param {Meeting} meeting
 * @param {{id: string, name: string}} person
 */
export function displayName(meeting, { id, name }) {
  return id === meeting.self.id ? t('people.you', { name: withoutMark(name) }) : translateMark(name);
}

/**
 * drawName is displayName with the mark as an icon. That has an element of its own, so a long name cannot push it out of sight.
 * @param {HTMLElement} text
 * @param {HTMLElement} mark
 * @param {Meeting} meeting
 * @param {Person} person
 * @param {(name: string) => string} [phrase] puts words around the name
 */
export function drawName(text, mark, meeting, person, phrase = name => name) {
  mark.hidden = person.id === meeting.self.id || !isBrowser(person.name);
  setIcon(mark, 'browser', t('people.browser'));
  setText(text, phrase(mark.hidden ? displayName(meeting, person) : withoutMark(person.name)));
}

/**
 * @param {Meeting} meeting
 * @param {Person} person
 */
export const isSpeaking = (meeting, { id, muted, soundOnly }) => !muted && !soundOnly && meeting.speaking.includes(id);

/**
 * drawSignal shows the icon of a weak or lost connection, and returns the words for it.
 * @param {HTMLElement} target
 * @param {Person} person
 */
export function drawSignal(target, { lost, weak }) {
  const rating = lost ? 'lost' : 'weak', words = t(`people.${rating}`);
  target.hidden = !lost && !weak;
  if (target.hidden) return '';
  target.role = 'img';
  target.dataset.rating = rating;
  setIcon(target, rating, words);
  return words;
}

/** @param {import('../main.js').Page} page */
function participantRow(page) {
  const { meeting } = page;
  const avatar = create('span', { className: 'avatar', ariaHidden: 'true' });
  const name = create('bdi'), notes = create('span', { className: 'soft small' }), signal = create('span');
  const mute = create('button', { className: 'icon' }), menu = personMenu(page);
  const mark = create('span', { className: 'mark', role: 'img' }), marked = create('span', { className: 'marked' }, name, mark);
  const root = create('li', {}, avatar, create('span', { className: 'name' }, marked, notes), signal, mute, menu.root);

  /** @param {Person} p */
  function update(p) {
    const speaks = isSpeaking(meeting, p), trouble = drawSignal(signal, p);
    const named = { name: p.name };
    root.classList.toggle('speaks', speaks);
    root.classList.toggle('lost', Boolean(p.lost));
    setAvatar(avatar, p.name);
    drawName(name, mark, meeting, p);
    setText(notes, [trouble, p.host && t('people.moderator'), p.interprets && t('people.interpreter'), p.hand && t('people.hand'),
      p.muted ? t('people.muted') : p.soundOnly && t('people.sound-only'), speaks && t('people.speaking')].filter(Boolean).join(' · '));
    mute.hidden = !meeting.self.moderator || p.id === meeting.self.id && !p.silenced;
    if (p.muted) setIcon(mute, 'microphoneOff', t(p.silenced ? 'people.allow' : 'people.ask', named));
    else setIcon(mute, p.soundOnly ? 'sound' : 'microphone', t('people.mute', named));
    mute.onclick = () => meeting.command('mute', { id: p.id, on: !p.muted, soft: true });
    menu.update(p);
  }
  return { root, update };
}

/** @param {Meeting} meeting */
function lobbyRow(meeting) {
  const name = create('bdi', { className: 'name' });
  const buttons = { admit: create('button', { className: 'main' }), deny: create('button') };

  /** @param {Person} p */
  function update(p) {
    setText(name, displayName(meeting, p));
    for (const verb of /** @type {const} */ (['admit', 'deny'])) {
      setText(buttons[verb], t(`lobby.${verb}`));
      buttons[verb].ariaLabel = `${t(`lobby.${verb}`)}: ${name.textContent}`;
      buttons[verb].onclick = () => {
        meeting.command(verb, { id: p.id });
        element('panel-title').focus(); // the row is about to disappear
      };
    }
  }
  return { root: create('li', {}, name, buttons.admit, buttons.deny), update };
}

/**
 * announce tells a screen reader who comes, goes or raises a hand. Announcing speakers would never let it rest.
 * @param {Person[]} before
 * @param {Person[]} now
 */
function announce(before, now) {
  const old = new Map(before.map(p => [p.id, p])), present = new Set(now.map(p => p.id));
  const changes = [
    ...now.filter(p => !old.has(p.id)).map(({ name }) => t('people.joined', { name })),
    ...before.filter(p => !present.has(p.id)).map(({ name }) => t('people.left', { name })),
    ...now.filter(p => p.hand && !old.get(p.id)?.hand).map(({ name }) => t('hands.raised.one', { name })),
  ];
  if (changes.length) setText(element('announcement'), changes.slice(0, 3).join(' '));
}
