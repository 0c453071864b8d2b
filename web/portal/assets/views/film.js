// A recording as one file, which a node makes on request.

import { get, path, request, token } from '../api.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { save } from '../parts.js';

/** @typedef {{id: string, roomName: string, startedAt: string}} Recording */
/** @typedef {{state: string, percent?: number, detail?: string, captions: boolean, missingSegments?: number}} Film */

const pollInterval = 1500; // ms

/** @type {(r: Recording, ...rest: string[]) => string} */
const pathOf = (r, ...rest) => path('recordings', r.id, 'film', ...rest);

/** @type {(r: Recording) => Promise<Film>} */
export const getFilm = r => get(pathOf(r));

/**
 * Has the film made, and shows the progress or the obstacle in note. Returns nothing if there is no film, or if note has left the page.
 * @param {Recording} r
 * @param {HTMLElement} note
 * @returns {Promise<Film | undefined>}
 */
export async function awaitFilm(r, note) {
  const progress = h('progress', { max: 100, 'aria-label': t('Progress') });
  for (let film = await getFilm(r); note.isConnected; film = await getFilm(r)) {
    if (film.state === 'absent') film = await (await request('POST', pathOf(r))).json();
    if (film.state === 'ready') {
      note.textContent = film.missingSegments ? t('A part of this recording is missing until the server that recorded it is back.') : '';
      return film;
    }
    if (film.detail) {
      note.textContent = t('This recording is not available as one file: {detail}.', { detail: film.detail }) + ' ' +
        t('You can play or download its separate tracks.');
      break;
    }
    if (!progress.isConnected) note.replaceChildren(t('Preparing the recording as one file. You can come back later.'), ' ', progress);
    progress.value = film.percent ?? 0;
    await new Promise(resolve => { setTimeout(resolve, pollInterval); });
  }
  return undefined;
}

/**
 * @param {Recording} r
 * @param {Film} film
 * @param {import('./recordedvideo.js').Resolve} resolve
 * @returns {Promise<HTMLVideoElement>}
 */
export async function filmPlayer(r, film, resolve) {
  const src = await resolve(pathOf(r, 'file')), label = t('Recording of {name}', { name: r.roomName });
  const video = h('video', { class: 'film', controls: true, playsinline: true, src, 'aria-label': label },
    film.captions && h('track', { kind: 'captions', label: t('Captions'), default: true, src: await resolve(pathOf(r, 'captions')) }));
  video.onloadedmetadata = () => video.classList.toggle('sound', video.videoWidth === 0);
  video.onerror = () => video.replaceWith(h('p', { class: 'bad' }, t('The recording is unavailable, or this browser cannot play it.')));
  return video;
}

/**
 * With a cookie, the browser writes the file straight to its disk.
 * @param {Recording} r
 */
export async function saveFilm(r) {
  if (token.get()) save(await (await request('GET', pathOf(r, 'file'))).blob(), `${r.roomName} ${r.startedAt.slice(0, 10)}.mp4`);
  else h('a', { href: '/api/v1' + pathOf(r, 'file'), download: true }).click();
}
