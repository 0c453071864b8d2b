// Recordings, which play in the page.

import { get, request, remove, token, me, path } from '../api.js';
import { h, button, time } from '../dom.js';
import { save } from '../parts.js';
import { since, span, telephone } from '../words.js';
import { ask, toast } from '../dialogs.js';
import { t } from '../i18n.js';
import { awaitFilm, filmPlayer, getFilm, saveFilm } from './film.js';
import { share } from './recordinglinks.js';
import { addPictures, listVideos, titleOf } from './recordedvideo.js';

const audio = (recording, segment) => path('recordings', recording.id, 'segments', segment.id, 'audio');

/** source is where the browser gets the audio. It sends a cookie by itself, but no token. */
export const source = async url => token.get() ? URL.createObjectURL(await (await request('GET', url)).blob()) : '/api/v1' + url;

const party = name => name === 'anonymous' ? t('Number withheld') : telephone(name);

/** nameOf is a recording's room, or the parties of its call, which the API joins in English. */
export function nameOf(r) {
  const [caller, callee, ...more] = r.callId ? r.roomName.split(' to ') : [];
  return callee && !more.length ? t('Call from {caller} to {callee}', { caller: party(caller), callee: party(callee) }) : r.roomName;
}

/** fileName is that of a segment's download, without an extension. */
export const fileName = (r, s, segments) =>
  `${nameOf(r)} ${r.startedAt.slice(0, 16).replace(':', '.')}${segments.length > 1 ? ' ' + s.number : ''}`;

async function play(r, box) {
  const { segments } = await get(path('recordings', r.id));
  const players = await Promise.all(segments.map(async (s, i) => h('figure', null,
    segments.length > 1 && h('figcaption', null, t('Part {number}, {length}', { number: i + 1, length: span(s.lengthSeconds) })),
    h('audio', { controls: true, src: await source(audio(r, s)), 'aria-label': t('Recording of {name}', { name: nameOf(r) }) }))));
  box.replaceChildren(...players);
  players[0]?.querySelector('audio').play().catch(() => {}); // browsers may want another click
  for (const [i, s] of segments.entries()) {
    if (s.detail) players[i].append(h('p', { class: 'warn' }, t('Recording problem: {detail}.', { detail: s.detail })));
    addPictures(players[i].querySelector('audio'), await listVideos(r, s), source);
  }
  return false;
}

async function download(r) {
  const { segments } = await get(path('recordings', r.id));
  const name = s => fileName(r, s, segments);
  for (const s of segments) save(await (await request('GET', audio(r, s))).blob(), `${name(s)}.${r.format}`);
  for (const s of segments) {
    for (const v of await listVideos(r, s)) {
      save(await (await request('GET', v.url)).blob(), `${name(s)} ${titleOf(v)}.${v.file.split('.').pop()}`);
    }
  }
  return false;
}

/** isPlainAudio tells whether a recording is one audio file already, to which a film would add nothing. */
async function isPlainAudio(r) {
  const [{ segments }, film] = await Promise.all([get(path('recordings', r.id)), getFilm(r)]);
  return segments.length === 1 && !film.captions && listVideos(r, segments[0]).then(list => list.length === 0, () => false);
}

/** frame gives a recording's box, once, a stage and the buttons for its tracks. The new note ends an earlier wait for the film. */
function frame(r, box) {
  const note = h('p', { role: 'status' }), stage = box.querySelector('.stage') ?? h('div', { class: 'stage' });
  if (stage.isConnected) box.firstChild.replaceWith(note);
  else {
    box.replaceChildren(note, stage, h('div', { class: 'actions' },
      button(t('Play tracks'), () => play(r, frame(r, box).stage)), button(t('Download tracks'), () => download(r))));
  }
  return { note, stage };
}

async function playWhole(r, box) {
  if (!r.stoppedAt || await isPlainAudio(r)) return play(r, box);
  const { note, stage } = frame(r, box), film = await awaitFilm(r, note);
  if (!film) return note.isConnected && play(r, stage);
  stage.replaceChildren(await filmPlayer(r, film, source));
  stage.firstChild.play().catch(() => {}); // browsers may want another click
  return false;
}

async function downloadWhole(r, box) {
  if (!r.stoppedAt || await isPlainAudio(r)) return download(r);
  if (await awaitFilm(r, frame(r, box).note)) await saveFilm(r);
  return false;
}

const boxOf = event => event.target.closest('li').querySelector('.player');

async function drop(r) {
  const consequence = t('Nobody can play the recording of {name} any more. This cannot be undone.', { name: nameOf(r) });
  if (!await ask(t('Remove this recording?'), consequence, t('Remove'), true)) return false;
  await remove(path('recordings', r.id));
  toast(t('Removed the recording.'));
}

/** recordings is a list of recordings; withRoom names the room of each. */
export const recordings = (list, withRoom) => h('ul', { class: 'rows' }, list.map(r => h('li', { key: r.id, class: 'recording' },
  h('div', null, withRoom && h('strong', null, nameOf(r)),
    h('span', null, time(r.startedAt), ', ', r.stoppedAt ? since(r.startedAt, r.stoppedAt) : h('span', { class: 'on' }, t('in progress')))),
  me.role !== 'readonly' && h('div', { class: 'actions' },
    button(t('Play'), event => playWhole(r, boxOf(event)), { class: 'main' }),
    button(t('Download'), event => downloadWhole(r, boxOf(event))),
    r.stoppedAt && button(t('Share'), () => share(r)),
    r.stoppedAt && button(t('Remove'), () => drop(r))),
  h('div', { class: 'player', own: true }))));
