// The cameras and screens of a recording's segment. Its audio element is the clock and has the controls; the pictures follow it.

import { get, path } from '../api.js';
import { h, button } from '../dom.js';
import { t } from '../i18n.js';
import { telephone } from '../words.js';

/**
 * @typedef {object} RecordedVideo
 * @property {string} file
 * @property {string} url its path in the API
 * @property {string} [name]
 * @property {string} kind
 * @property {number} offsetSeconds
 * @property {{startSeconds: number, endSeconds?: number}[]} periods
 */

/** @typedef {(url: string) => Promise<string>} Resolve turns a path in the API into the source of a media element */

/** Each picture holds a connection. A browser opens six to an HTTP/1.1 server, and the audio and the page need one each. */
const maxPictures = 4;
/** A picture that is further from the audio than this seeks; a nearer one changes its speed. In seconds. */
const maxDrift = 1;
const tolerance = 0.04;

/**
 * @param {{id: string}} recording
 * @param {{id: string}} segment
 * @returns {Promise<RecordedVideo[]>}
 */
export async function listVideos(recording, segment) {
  const list = path('recordings', recording.id, 'segments', segment.id, 'videos');
  /** @type {{items: RecordedVideo[]}} */
  const { items } = await get(list);
  return items.map(v => ({ ...v, url: list + path(v.file) }));
}

/** @param {RecordedVideo} v */
export const titleOf = v => {
  const name = v.name ? telephone(v.name) : t('Participant');
  return v.kind === 'screen' ? t('{name}, screen', { name }) : name;
};

class Picture {
  /** @type {Promise<string> | undefined} */
  #source;
  #shown = false;

  /**
   * @param {RecordedVideo} file
   * @param {Resolve} resolve
   * @param {() => void} choose
   */
  constructor(file, resolve, choose) {
    this.file = file;
    this.resolve = resolve;
    /** @type {HTMLVideoElement} */
    this.video = h('video', { playsinline: true, preload: 'auto', 'aria-label': titleOf(file) });
    this.video.muted = true;
    this.problem = h('span', { class: 'bad', hidden: true }, ' This video is unavailable, or this browser cannot play it.');
    this.video.onerror = () => { this.problem.hidden = false; };
    this.figure = h('figure', { class: file.kind, hidden: true }, this.video, h('figcaption', null, titleOf(file), this.problem));
    this.chooser = button(t('Show {name}', { name: titleOf(file) }), () => { choose(); return false; }, { hidden: true });
  }

  /** @param {number} time in the audio */
  isOn(time) { return this.file.periods.some(p => p.startSeconds <= time && time < (p.endSeconds ?? Infinity)); }

  /** @param {boolean} shown */
  async show(shown) {
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.figure.hidden = !shown;
    this.problem.hidden = true;
    if (!shown) {
      this.video.removeAttribute('src');
      this.video.load(); // frees its connection and decoder
      return;
    }
    try {
      const source = await (this.#source ??= this.resolve(this.file.url));
      if (this.#shown) this.video.src = source;
    } catch {
      this.#source = undefined;
      this.problem.hidden = false;
    }
  }

  /** @param {HTMLAudioElement} audio */
  follow(audio) {
    const { video } = this;
    if (video.readyState < video.HAVE_METADATA || video.seeking) return;
    const time = Math.min(audio.currentTime - this.file.offsetSeconds, video.duration), behind = time - video.currentTime;
    const runs = !audio.paused && !audio.seeking && audio.readyState >= audio.HAVE_FUTURE_DATA && time < video.duration;
    const inStep = Math.abs(behind) <= tolerance;
    if (runs ? Math.abs(behind) > maxDrift : !inStep) video.currentTime = time;
    else video.playbackRate = audio.playbackRate * (inStep ? 1 : 2 ** behind);
    if (!runs) video.pause();
    else if (video.paused && !video.ended) video.play().catch(() => {}); // a pause may overtake it
  }
}

/**
 * Puts a segment's pictures above its audio element.
 * @param {HTMLAudioElement} audio
 * @param {RecordedVideo[]} files
 * @param {Resolve} resolve
 */
export function addPictures(audio, files, resolve) {
  if (files.length === 0) return;
  /** @type {Picture[]} by priority */
  let pictures = files.toSorted((a, b) => Number(b.kind === 'screen') - Number(a.kind === 'screen')).map(file => {
    const picture = new Picture(file, resolve, () => {
      pictures = [picture, ...pictures.filter(p => p !== picture)];
      update();
    });
    picture.video.onloadedmetadata = picture.video.onseeked = update;
    return picture;
  });
  const nobody = h('p', null, t('No camera is on at this point.'));
  const stage = h('div', { class: 'pictures' }, pictures.map(p => p.figure), nobody);
  audio.before(stage);
  audio.after(h('div', { class: 'actions' }, pictures.map(p => p.chooser)));

  function update() {
    const on = pictures.filter(p => audio.isConnected && p.isOn(audio.currentTime)), shown = on.slice(0, maxPictures);
    for (const p of pictures) {
      p.show(shown.includes(p));
      p.chooser.hidden = on.indexOf(p) < maxPictures;
    }
    for (const p of shown) p.follow(audio);
    nobody.hidden = on.length > 0;
    stage.dataset.count = shown.length;
  }
  for (const type of ['timeupdate', 'playing', 'pause', 'waiting', 'seeking', 'ratechange']) audio.addEventListener(type, update);
  update();
}
