// Decides which tiles are shown and how large, and asks for just those videos.

import { element, field, keyedList } from '../dom.js';
import { t } from '../i18n.js';
import { capacity, filmstrip, grid } from '../layout.js';
import { createFloating } from './floating.js';
import { Pager } from './pager.js';
import { createTile } from './tile.js';

/**
 * @typedef {import('./tile.js').Source} Source
 * @typedef {import('../main.js').Page} Page
 */

const maxVideos = 9;
const turnedPhone = matchMedia('(height < 28rem) and (width >= 34rem)');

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
  new ResizeObserver(() => requestAnimationFrame(page.redraw)).observe(element('stage'));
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
  /** @type {boolean | undefined} the user's choice to see the large tile alone */
  #alone;
  #page;
  #pager;
  #floating;
  #drawTiles;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    this.#drawTiles = keyedList(element('stage'), () => createTile(page.meeting, id => {
      this.#pinned = this.#pinned === id ? '' : id;
      page.redraw();
    }, () => {
      this.#alone = !element('room').classList.contains('alone');
      page.redraw();
    }));
    this.#floating = createFloating(page);
    this.#pager = new Pager(page.redraw);
    page.meeting.on('end', () => {
      this.#requested = '';
      this.#pager.choose(0);
    });
  }

  toggleLayout() {
    this.#followSpeaker = this.isGrid;
    this.#pinned = '';
    this.#pager.choose(0);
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
    if (!large) this.#alone = undefined;
    const alone = this.#alone ?? (turnedPhone.matches && large?.kind === 'screen');
    element('room').classList.toggle('alone', alone);

    const fit = capacity(areaOf('scene'), Boolean(large)); // the stage's own size depends on the pager
    const limit = sources.filter(isReceived).length > maxVideos ? Math.min(fit, maxVideos) : fit;
    const onPage = this.#pager.draw(this.#rank(sources, speaker).filter(id => id !== large?.id), large ? limit - 1 : limit);
    // In the roster's order, so that tiles do not jump.
    const shown = [...large ? [large] : [], ...sources.filter(s => !alone && onPage.includes(s.id))];
    const area = areaOf('stage'), boxes = (large ? filmstrip : grid)(area, shown.length);
    this.#drawTiles(shown.map((s, i) => ({ ...s, box: boxes[i], large: s === large, pinned: s.id === this.#pinned, alone })));

    const featured = chosen ?? speaker;
    queueMicrotask(() => this.#floating.draw(featured)); // after the other views, whose notices it repeats
    const stageHeight = Math.max(large ? pixelHeight(boxes[0]) : 0, pixelHeight(this.#floating));

    const inSight = !document.hidden && area.width > 0, floats = featured && this.#floating.height > 0;
    const seen = floats ? [...new Set([featured, ...inSight ? shown : []])] : shown;
    const page = seen.length < sources.length ? seen.filter(isReceived).map(s => ({ id: s.person.id, kind: s.kind })) : undefined;
    this.#request({
      page,
      tiles: inSight || floats ? Math.min(page?.length ?? limit - 1, maxVideos) : 0,
      height: pixelHeight(boxes.at(-1)),
      stage: !stageHeight || !featured || featured.own ? null : chosen ? { id: chosen.person.id, kind: chosen.kind } : 'speaker',
      stageHeight,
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
   * rank returns the ids of the sources, the most important first.
   * @param {Source[]} sources
   * @param {Source | undefined} speaker
   */
  #rank(sources, speaker) {
    if (!speaker) return [];
    const { video, hands } = this.#page.meeting;
    return [...new Set([
      ...sources.filter(s => s.own).map(s => s.id), speaker.id, ...video?.tiles.map(v => sourceId(v.id, v.kind)) ?? [],
      ...hands.map(p => sourceId(p.id, 'camera')), ...sources.map(s => s.id),
    ])];
  }

  /** @param {Parameters<import('../video.js').Video['setView']>[0]} view */
  #request(view) {
    const { video } = this.#page.meeting, signature = JSON.stringify(view);
    if (!video || signature === this.#requested) return;
    this.#requested = signature;
    video.setView(view);
  }
}

/** @param {Source} source */
const isReceived = ({ own, stream }) => !own && stream !== undefined;

/** @param {string} id of an element */
const areaOf = id => ({ left: 0, top: 0, width: element(id).clientWidth, height: element(id).clientHeight });

/** @param {{height: number}} [box] */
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
