// Decides which tiles are shown and how large, and asks for just those videos.

import { element, field, keyedList, setText } from '../dom.js';
import { t } from '../i18n.js';
import { capacity, filmstrip, grid } from '../layout.js';
import { createTile, place } from './tile.js';

/**
 * @typedef {import('./tile.js').Source} Source
 * @typedef {import('../main.js').Page} Page
 */

const maxVideos = 9;

/** @param {Page} page */
export function stageView(page) {
  const stage = new Stage(page);
  page.toolbar.add({
    id: 'layout', place: 'wide', key: 'w',
    state: () => stage.isGrid ? { icon: 'speaker', label: t('stage.speaker') } : { icon: 'grid', label: t('stage.grid') },
    run: () => stage.toggleLayout(),
  });
  page.toolbar.add({
    id: 'fullscreen', place: 'menu', key: 's',
    state: () => ({ icon: 'fullscreen', label: t('stage.fullscreen'), hidden: !document.fullscreenEnabled }),
    run: () => document.fullscreenElement ? document.exitFullscreen() : document.documentElement.requestFullscreen(),
  });
  new ResizeObserver(() => stage.draw()).observe(element('stage'));
  document.addEventListener('visibilitychange', () => stage.draw());
  return () => stage.draw();
}

class Stage {
  isGrid = true;
  #followSpeaker = false;
  #pinned = '';
  /** @type {string[]} the shared screens that the user has sent back into the grid */
  #dismissed = [];
  #speaker = '';
  #requested = '';
  #page;
  #drawTiles;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.#drawTiles = keyedList(element('stage'), () => createTile(page.meeting, id => {
      this.#pinned = this.#pinned === id ? '' : id;
      page.redraw();
    }));
    page.meeting.on('end', () => { this.#requested = ''; });
  }

  toggleLayout() {
    this.#followSpeaker = this.isGrid;
    this.#pinned = '';
    this.#dismissed = this.isGrid ? [] : sourcesOf(this.#page).filter(s => s.kind === 'screen').map(s => s.id);
  }

  draw() {
    const sources = sourcesOf(this.#page);
    this.#track(sources);
    const chosen = sources.find(s => s.id === this.#pinned)
      ?? sources.find(s => s.kind === 'screen' && !s.own && !this.#dismissed.includes(s.id));
    const speaker = sources.find(s => s.id === sourceId(this.#speaker, 'camera')) ?? sources.find(s => !s.own) ?? sources[0];
    const large = chosen ?? (this.#followSpeaker ? speaker : undefined);
    this.isGrid = !large;

    const area = { left: 0, top: 0, width: element('stage').clientWidth, height: element('stage').clientHeight };
    const limit = capacity(area, Boolean(large)), overflows = sources.length > limit;
    const shown = this.#select(sources, large, speaker, overflows ? limit - 1 : limit);
    const boxes = (large ? filmstrip : grid)(area, Math.min(sources.length, limit));
    this.#drawTiles(shown.map((s, i) => ({ ...s, box: boxes[i], large: s === large, pinned: s.id === this.#pinned })));
    element('others').hidden = !overflows;
    if (overflows) {
      const { count, people } = this.#page.meeting;
      place(element('others'), boxes[limit - 1]);
      setText(element('others'), t('people.more', { count: sources.length - shown.length + count - people.length }));
    }

    const videos = overflows ? shown.filter(s => !s.own && s.stream !== undefined).length : limit - 1;
    this.#request({
      tiles: document.hidden || !area.width ? 0 : Math.min(videos, maxVideos),
      height: pixelHeight(boxes.at(-1)),
      stage: !large || large.own ? null : chosen ? { id: chosen.person.id, kind: chosen.kind } : 'speaker',
      stageHeight: large ? pixelHeight(boxes[0]) : 0,
    });
  }

  /**
   * track follows the speaker, and forgets choices about sources that have gone.
   * @param {Source[]} sources
   */
  #track(sources) {
    const { video, speaking, self } = this.#page.meeting;
    if (video?.speaker) this.#speaker = video.speaker;
    else if (!speaking.includes(this.#speaker)) this.#speaker = speaking.find(id => id !== self.id) ?? this.#speaker;
    const present = new Set(sources.map(s => s.id));
    this.#dismissed = this.#dismissed.filter(id => present.has(id));
    if (!present.has(this.#pinned)) this.#pinned = '';
  }

  /**
   * select returns the most important sources: the large one first, and the rest in the roster's order, so that tiles do not jump.
   * @param {Source[]} sources
   * @param {Source | undefined} large
   * @param {Source} speaker
   * @param {number} count
   */
  #select(sources, large, speaker, count) {
    const videos = this.#page.meeting.video?.tiles.map(v => sources.find(s => s.id === sourceId(v.id, v.kind))) ?? [];
    const ranked = new Set([large, ...sources.filter(s => s.own), speaker, ...videos, ...sources.filter(s => s.person.hand), ...sources]);
    const selected = [...ranked].filter(Boolean).slice(0, count);
    return [...large ? [large] : [], ...sources.filter(s => s !== large && selected.includes(s))];
  }

  /** @param {Parameters<import('../video.js').Video['setView']>[0]} view */
  #request(view) {
    const { video } = this.#page.meeting, signature = JSON.stringify(view);
    if (!video || signature === this.#requested) return;
    this.#requested = signature;
    video.setView(view);
  }
}

/** @param {import('../layout.js').Box} [box] */
const pixelHeight = box => Math.max(0, Math.round((box?.height ?? 0) * Math.min(devicePixelRatio, 2)));

/**
 * @param {string} participant
 * @param {string} kind
 */
const sourceId = (participant, kind) => `${participant}/${kind}`;

/**
 * sourcesOf returns a camera source for every participant, and the shared screens.
 * @param {Page} page
 * @returns {Source[]}
 */
function sourcesOf({ meeting: { self, people, video }, devices }) {
  if (!self.id) return [];
  const remote = video?.tiles ?? [];
  const streams = new Map(remote.map(v => [sourceId(v.id, v.kind), v.stream]));
  const everybody = new Map(people.map(p => [p.id, p]));
  // The roster is empty while the user waits, and incomplete in a large conference.
  if (!everybody.has(self.id)) everybody.set(self.id, { id: self.id, name: `${field('name').value.trim()} (browser)`, hand: self.hand });
  for (const { id } of remote) if (!everybody.has(id)) everybody.set(id, { id, name: t('stage.unnamed') });

  return [...everybody.values()].flatMap(person => /** @type {const} */ (['camera', 'screen']).flatMap(kind => {
    const id = sourceId(person.id, kind), own = person.id === self.id;
    const stream = own ? devices[kind].stream ?? undefined : streams.get(id);
    return kind === 'camera' || stream !== undefined ? [{ id, person, kind, own, stream }] : [];
  }));
}
