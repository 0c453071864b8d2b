// Waits for a recording's film, and plays it.

import de from './lang/de.js';
import en from './lang/en.js';
import es from './lang/es.js';
import { language, locale, translator } from './language.js';

/** @type {(key: keyof typeof en, values?: Record<string, string>) => string} */
const t = translator({ en, de, es }).t;

/**
 * @typedef {object} Film
 * @property {string} state
 * @property {number} [percent]
 * @property {boolean} captions
 * @property {number} [missingSegments]
 * @property {string} title
 * @property {string} startedAt
 * @property {string} until
 */

const pollInterval = 2000, retryInterval = 10000; // ms
const base = '/api/watch/' + encodeURIComponent(location.hash.slice(1));

const element = (/** @type {string} */ id) => /** @type {HTMLElement} */ (document.getElementById(id));
const video = /** @type {HTMLVideoElement} */ (element('video'));
const date = (/** @type {string} */ time) => new Date(time).toLocaleString(locale(), { dateStyle: 'long', timeStyle: 'short' });

/** Where playback was when it failed, in seconds. */
let position = 0;

/** @param {{status?: string, problem?: string, percent?: number, player?: boolean}} view */
function show({ status = '', problem = '', percent, player = false }) {
  for (const [id, text] of Object.entries({ status, problem })) {
    if (element(id).textContent !== text) element(id).textContent = text; // a screen reader would repeat it
  }
  Object.assign(element('progress'), { hidden: percent === undefined, value: percent ?? 0 });
  element('player').hidden = !player;
}

/** @param {Film} film */
function play(film) {
  const track = Object.assign(document.createElement('track'), { kind: 'captions', label: t('captions'), default: true });
  track.src = base + '/captions';
  video.replaceChildren(...film.captions ? [track] : []);
  Object.assign(element('download'), { href: base + '/file', textContent: t('download') });
  element('until').textContent = t('until', { date: date(film.until) });
  const playable = video.canPlayType('video/mp4; codecs="avc1.640028, mp4a.40.2"');
  if (playable) Object.assign(video, { src: base + '/file', currentTime: position });
  show({ player: true, status: film.missingSegments ? t('incomplete') : '', problem: playable ? '' : t('unplayable') });
}

async function load() {
  const response = await fetch(base + '/state').catch(() => undefined);
  /** @type {Film | undefined} */
  const film = response?.ok ? await response.json().catch(() => undefined) : undefined;
  document.title = element('title').textContent = film?.title || t('recording');
  element('date').textContent = film ? date(film.startedAt) : '';
  if (response?.status === 404) {
    show({ problem: t('invalid') });
  } else if (!film || film.state === 'failed' || film.state === 'unavailable') {
    show({ problem: t('unavailable') });
    setTimeout(load, retryInterval);
  } else if (film.state === 'ready') {
    play(film);
  } else {
    show({ status: t('preparing'), percent: film.percent ?? 0 });
    setTimeout(load, pollInterval);
  }
}

video.addEventListener('loadedmetadata', () => video.classList.toggle('sound', video.videoWidth === 0));
video.addEventListener('error', () => { // the link has ended, or the node with the film has failed
  position = video.currentTime || position;
  setTimeout(load, pollInterval);
});
element('download').addEventListener('click', async () => { // a browser does not tell the page why a download fails
  const response = await fetch(base + '/state').catch(() => undefined);
  if (response?.ok && (await response.json()).state === 'ready') return;
  position = video.currentTime;
  video.pause();
  load();
});
window.addEventListener('hashchange', () => location.reload());
document.documentElement.lang = language;
load();
