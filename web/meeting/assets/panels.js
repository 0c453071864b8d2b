// The side panel, which shows one of the elements that have data-panel.

import { element, setText } from './dom.js';
import { t } from './i18n.js';
import { setIcon } from './icons.js';

/**
 * @typedef {object} Panel
 * @property {import('./icons.js').Icon} name of its icon, and its data-panel
 * @property {import('./i18n.js').Key} title
 * @property {import('./toolbar.js').Action['place']} place of its button, whose id is show-NAME
 * @property {() => Partial<import('./toolbar.js').ActionState>} [look] of its button, in place of the icon and the title
 * @property {string} [key]
 * @property {() => boolean} [hidden]
 * @property {() => number} [badge]
 */

export class Panels {
  /** The name of the open panel, or empty. */
  current = '';
  /** @type {Map<string, Panel>} */
  #panels = new Map();
  #toolbar;
  #redraw;

  /**
   * @param {import('./toolbar.js').Toolbar} toolbar
   * @param {() => void} redraw
   */
  constructor(toolbar, redraw) {
    this.#toolbar = toolbar;
    this.#redraw = redraw;
    element('panel-close').addEventListener('click', () => this.close());
    element('panel').addEventListener('keydown', event => event.key === 'Escape' && this.close());
  }

  /** @param {Panel} panel */
  add(panel) {
    const { name, title, place, key, hidden, badge, look } = panel;
    this.#panels.set(name, panel);
    this.#toolbar.add({
      id: `show-${name}`, place, key,
      state: () => ({ icon: name, label: t(title), expanded: this.current === name, hidden: hidden?.(), badge: badge?.(), ...look?.() }),
      run: () => this.current === name ? this.close() : this.open(name),
    });
  }

  /** @param {string} name */
  open(name) {
    this.current = name;
    this.#redraw();
    const first = contentOf(name).querySelector('[data-focus]');
    (first instanceof HTMLElement ? first : element('panel-title')).focus();
  }

  close() {
    if (element('panel').contains(document.activeElement)) this.#toolbar.focus(`show-${this.current}`);
    this.current = '';
    this.#redraw();
  }

  draw() {
    if (this.#panels.get(this.current)?.hidden?.()) this.current = '';
    element('panel').hidden = !this.current;
    setIcon(element('panel-close'), 'close', t('dialog.close'));
    for (const [name, panel] of this.#panels) {
      contentOf(name).hidden = name !== this.current;
      if (name === this.current) setText(element('panel-title'), t(panel.title));
    }
  }
}

/** @param {string} name */
const contentOf = name => /** @type {HTMLElement} */ (document.querySelector(`[data-panel=${name}]`));
