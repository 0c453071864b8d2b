// Picture-in-picture: a small window above other applications, with the shared screen or the speaker.
//
// Chromium and Firefox on a desktop can put a document there. Safari, and Chromium on Android, can only float a video.

import { create, element, setText } from '../dom.js';
import { language, t } from '../i18n.js';
import { setIcon } from '../icons.js';
import { displayName } from './people.js';
import { toast } from './status.js';
import { createTile } from './tile.js';

/**
 * @typedef {import('./tile.js').Source} Source
 * @typedef {import('../main.js').Page} Page
 */

const size = { width: 400, height: 290 };
/** The toolbar's actions that the window has too. */
const actions = ['mute', 'camera', 'hand', 'leave'];

/** @type {{window: Window | null, requestWindow(wanted: typeof size): Promise<Window>} | undefined} */
const documentAPI = Reflect.get(window, 'documentPictureInPicture');

/** floatingWindow returns the open window, if that has a document. */
export const floatingWindow = () => documentAPI?.window;

/**
 * createFloating adds the action. The stage draws the result, whose height is 0 while it is closed.
 * @param {Page} page
 */
export function createFloating(page) {
  const floating = documentAPI ? new FloatingDocument(page) : new FloatingVideo(page);
  page.toolbar.add({
    id: 'float', place: 'menu', key: 'i',
    state: () => ({ icon: 'floating', label: t(floating.height ? 'floating.close' : 'floating.open'), hidden: !floating.available }),
    run: () => floating.height ? floating.close() : floating.open().then(page.redraw, () => toast(t('floating.failed'))),
  });
  page.meeting.on('end', () => floating.close());
  return floating;
}

class FloatingDocument {
  available = true;
  /** @type {((source: Source) => void) | undefined} */
  #update;
  #page;

  /** @param {Page} page */
  constructor(page) { this.#page = page; }

  get height() { return this.#update ? floatingWindow()?.innerHeight || size.height : 0; }

  async open() {
    const opened = await documentAPI?.requestWindow(size);
    if (!opened || !this.#page.meeting.entered) return opened?.close();
    this.#update = fillWindow(opened, this.#page);
    opened.addEventListener('resize', this.#page.redraw);
    opened.addEventListener('pagehide', () => {
      this.#update = undefined;
      this.#page.redraw();
    });
  }

  close() { floatingWindow()?.close(); }

  /** @param {Source} [source] */
  draw(source) { if (source) this.#update?.(source); }
}

/**
 * fillWindow returns the function that draws the window.
 * @param {Window} opened
 * @param {Page} page
 */
function fillWindow({ document: inner }, { meeting, toolbar }) {
  const tile = createTile(meeting), scene = create('div', { className: 'floating-scene' }, tile.root);
  const notice = create('p', { className: 'notice small' }), recording = create('p', { id: 'recording', className: 'badge' });
  const controls = [...toolbar.buttons].filter(([{ id }]) => actions.includes(id)).map(([{ id, state }, original]) => {
    return { button: create('button', { id, className: 'icon', onclick: () => original.click() }), state };
  });
  inner.addEventListener('click', () => document.querySelector('dialog[open]') && window.focus()); // the page has a question
  const stay = create('button', { className: 'main', onclick: () => element('alone-stay').click() });
  const title = create('h1', { className: 'hidden' });
  scene.append(title, create('div', { role: 'status' }, recording, notice, stay));
  inner.head.append(...[...document.querySelectorAll('style')].map(style => style.cloneNode(true)));
  inner.body.append(create('main', { className: 'floating' }, scene, ...controls.map(c => c.button)));
  inner.documentElement.className = document.documentElement.className;
  inner.documentElement.style.cssText = document.documentElement.style.cssText; // the brand's colours

  return (/** @type {Source} */ source) => {
    inner.title = document.title;
    setText(title, document.title);
    inner.documentElement.lang = language;
    const box = { left: 0, top: 0, width: scene.clientWidth, height: scene.clientHeight };
    tile.update({ ...source, box, large: false, pinned: false, alone: false });
    setText(recording, t('status.recording'));
    recording.hidden = !meeting.self.recording;
    setText(notice, urgentNotice());
    setText(stay, t('alone.stay'));
    stay.hidden = !element('alone').hasAttribute('open');
    for (const { button, state } of controls) {
      const { icon, label, hidden = false, active = false, off = false } = state();
      setIcon(button, icon, label);
      button.hidden = hidden;
      button.classList.toggle('on', active);
      button.classList.toggle('off', off);
    }
  };
}

/** urgentNotice returns the page's alerts, because the user is not looking at the page. */
function urgentNotice() {
  const places = ['[role=alertdialog][open] h2', '#waiting', '.notices [role=alert] .notice:not([hidden]) p'];
  return [...document.querySelectorAll(places.join())].map(e => e.textContent).join(' ').trim();
}

class FloatingVideo {
  /** It has a still picture in advance, because only a loaded video can float, and only right after a click. */
  #video = create('video', { className: 'hidden', autoplay: true, muted: true, playsInline: true, ariaHidden: 'true' });
  /** @type {PictureInPictureWindow | undefined} */
  #window;
  #card = create('canvas', { width: 640, height: 360 });
  /** @type {MediaStream | undefined} */
  #cardStream;
  #page;

  /** @param {Page} page */
  constructor(page) {
    this.#page = page;
    document.body.append(this.#video);
    for (const type of ['loadedmetadata', 'leavepictureinpicture']) this.#video.addEventListener(type, page.redraw);
  }

  get available() {
    // An app on the home screen of iOS has the standard API, but cannot use it.
    const refused = Reflect.get(this.#video, 'webkitSupportsPresentationMode')?.call(this.#video, 'picture-in-picture') === false;
    return Boolean(this.height) || this.#video.readyState > 0 && !refused;
  }

  get height() { return document.pictureInPictureElement === this.#video ? this.#window?.height || size.height : 0; }

  async open() {
    [this.#window] = await Promise.all([this.#video.requestPictureInPicture(), this.#video.play()]); // closing it may have paused it
    this.#window.onresize = this.#page.redraw;
  }

  close() { if (this.height) document.exitPictureInPicture(); }

  /** @param {Source} [source] */
  draw(source) {
    const wanted = source && document.pictureInPictureEnabled && this.#page.meeting.video?.available;
    if (wanted && !this.height && this.#video.srcObject === this.#cardStream && this.#video.readyState) return;
    const stream = wanted ? this.height && source.stream || this.#nameCard(source) : null;
    if (this.#video.srcObject === stream) return;
    this.#video.srcObject = stream;
    if (this.height) this.#video.play().catch(() => {}); // autoplay skips an invisible element; the next source may interrupt this
  }

  /**
   * nameCard stands in for a missing video. Without it the window would freeze on the previous speaker.
   * @param {Source} source
   */
  #nameCard({ person }) {
    const { width, height } = this.#card, pen = /** @type {CanvasRenderingContext2D} */ (this.#card.getContext('2d'));
    this.#cardStream ??= this.#card.captureStream();
    pen.fillStyle = '#222a28';
    pen.fillRect(0, 0, width, height);
    Object.assign(pen, { fillStyle: '#fff', font: '44px system-ui', textAlign: 'center', textBaseline: 'middle' });
    pen.fillText(displayName(this.#page.meeting, person), width / 2, height / 2, 0.9 * width);
    return this.#cardStream;
  }
}
