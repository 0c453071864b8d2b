// The toolbar and its overflow menu.

import { create, element, setText } from './dom.js';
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
 * @property {'bar' | 'wide' | 'menu' | 'end'} place wide is in the bar if there is room, and else in the menu
 * @property {string} [key] its keyboard shortcut
 * @property {() => ActionState} state
 * @property {() => unknown} run
 */

const wide = matchMedia('(width >= 56rem)');

export class Toolbar {
  /** @type {Map<Action, HTMLButtonElement>} */
  buttons = new Map();
  #more = createButton('more');
  #redraw;

  /** @param {() => void} redraw */
  constructor(redraw) {
    this.#redraw = redraw;
    this.#more.setAttribute('popovertarget', 'menu');
    element('toolbar').append(this.#more);
    wide.addEventListener('change', () => {
      for (const [action, button] of this.buttons) this.#place(action, button);
      this.draw();
    });
  }

  /** @param {Action} action */
  add(action) {
    const button = createButton(action.id);
    if (action.key) button.ariaKeyShortcuts = action.key.toUpperCase();
    button.addEventListener('click', () => {
      element('menu').togglePopover(false);
      action.run();
      this.#redraw();
    });
    this.buttons.set(action, button);
    this.#place(action, button);
  }

  /** @param {string} id of an action */
  focus(id) { (element('menu').contains(element(id)) ? this.#more : element(id)).focus(); }

  draw() {
    let badge = 0;
    for (const [action, button] of this.buttons) {
      const state = action.state();
      drawButton(button, state);
      if (element('menu').contains(button)) badge += state.badge ?? 0;
    }
    drawButton(this.#more, { icon: 'more', label: t('toolbar.more'), badge });
  }

  /**
   * @param {Action} action
   * @param {HTMLElement} button
   */
  #place({ place }, button) {
    if (place === 'end') element('toolbar').append(button);
    else if (place === 'bar' || place === 'wide' && wide.matches) this.#more.before(button);
    else element('menu').append(button);
  }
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
