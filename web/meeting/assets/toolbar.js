// The toolbar and its overflow menu.

import { create, element, setText } from './dom.js';
import { dropdown } from './dropdown.js';
import { t } from './i18n.js';
import { setIcon } from './icons.js';

/**
 * @typedef {object} ActionState
 * @property {import('./icons.js').Icon} icon
 * @property {string} label
 * @property {boolean} [hidden]
 * @property {boolean} [active]
 * @property {boolean} [off] a microphone or camera that sends nothing
 * @property {boolean} [expanded]
 * @property {number} [badge]
 *
 * @typedef {object} Action
 * @property {string} id of its button
 * @property {'bar' | 'wide' | 'menu' | 'end' | 'top'} place what does not fit in the bar moves to the menu, wide before bar
 * @property {string} [key] its keyboard shortcut
 * @property {() => ActionState} state
 * @property {() => unknown} [run] is left out for a button that opens a dropdown
 */

const ruler = /** @type {CanvasRenderingContext2D} */ (create('canvas').getContext('2d'));

export class Toolbar {
  /** @type {Map<Action, HTMLButtonElement>} */
  buttons = new Map();
  #more = createButton('more');
  #redraw;

  /** @param {() => void} redraw */
  constructor(redraw) {
    this.#redraw = redraw;
    dropdown(this.#more, element('menu'));
    element('toolbar').append(this.#more);
    addEventListener('resize', redraw);
  }

  /** @param {Action} action */
  add(action) {
    const button = createButton(action.id);
    if (action.key) button.ariaKeyShortcuts = action.key.toUpperCase();
    button.addEventListener('click', () => {
      action.run?.();
      this.#redraw();
    });
    this.buttons.set(action, button);
    element(action.place === 'top' ? 'corner' : 'toolbar').append(button);
  }

  /** @param {string} id of an action */
  focus(id) { (element('menu').contains(element(id)) ? this.#more : element(id)).focus(); }

  draw() {
    for (const [action, button] of this.buttons) drawButton(button, action.state());
    const surplus = this.#surplus();
    const inMenu = this.#at('bar', 'wide', 'menu').filter(b => surplus.includes(b) || this.#at('menu').includes(b));
    arrange(element('menu'), inMenu);
    arrange(element('toolbar'), [...this.#at('bar', 'wide').filter(b => !surplus.includes(b)), this.#more, ...this.#at('end')]);
    const badge = [...this.buttons].reduce((sum, [action, b]) => sum + (inMenu.includes(b) && action.state().badge || 0), 0);
    drawButton(this.#more, { icon: 'more', label: t('toolbar.more'), badge });
  }

  /** @param {Action['place'][]} places */
  #at(...places) { return [...this.buttons].filter(([{ place }]) => places.includes(place)).map(([, button]) => button); }

  /** surplus returns the buttons that do not fit in the bar. It calculates their sizes, because trying them out would take their focus. */
  #surplus() {
    const bar = element('toolbar'), rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
    const label = getComputedStyle(/** @type {Element} */ (this.#more.lastChild)), labelled = label.position === 'static';
    ruler.font = `${label.fontWeight} ${label.fontSize} ${label.fontFamily}`;
    let room = (getComputedStyle(bar).flexDirection === 'column' ? bar.clientHeight : bar.clientWidth) - rem;
    const fixed = [this.#more, ...this.#at('end')];
    return [...fixed, ...this.#at('bar'), ...this.#at('wide')].filter(button => {
      if (button.hidden) return false;
      room -= labelled ? Math.max(4 * rem, ruler.measureText(button.textContent ?? '').width + 0.75 * rem) : 3.25 * rem;
      return room < 0 && !fixed.includes(button);
    });
  }
}

/**
 * arrange moves only the buttons that are out of place.
 * @param {HTMLElement} container
 * @param {Element[]} buttons
 */
function arrange(container, buttons) {
  for (const child of [...container.children]) if (!buttons.includes(child)) child.remove();
  buttons.forEach((button, i) => container.children[i] === button || container.insertBefore(button, container.children[i] ?? null));
}

/** @param {string} id */
function createButton(id) {
  return create('button', { id, className: 'action' }, create('span', { className: 'symbol' }), create('span', { className: 'label' }));
}

/**
 * @param {HTMLElement} button
 * @param {ActionState} state
 */
function drawButton(button, { icon, label, hidden = false, active = false, off = false, expanded, badge }) {
  const [symbol, text] = button.querySelectorAll('span');
  setIcon(symbol, icon);
  setText(text, label);
  symbol.dataset.badge = badge ? String(badge) : '';
  button.hidden = hidden;
  button.title = button.ariaKeyShortcuts ? `${label} (${button.ariaKeyShortcuts})` : label;
  button.classList.toggle('active', expanded ?? active);
  button.classList.toggle('off', off);
  if (expanded !== undefined) button.ariaExpanded = String(expanded);
}
