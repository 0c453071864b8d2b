// Splits the tiles into pages. The first page has the most important ones.

import { element, setText } from '../dom.js';
import { t } from '../i18n.js';
import { setIcon } from '../icons.js';

/** How long the chosen page may be missing before it is forgotten, in ms. After a reload or a failover, tiles return one by one. */
const returnTime = 30000;

export class Pager {
  #chosen = Number(history.state?.page) || 0;
  #existedAt = performance.now();
  #current = 0;
  #count = 1;
  /** @type {string[]} */
  #order = [];

  /** @param {() => void} redraw */
  constructor(redraw) {
    for (const [id, step] of Object.entries({ 'page-previous': -1, 'page-next': 1 })) {
      element(id).addEventListener('click', () => {
        this.choose((this.#current + step + this.#count) % this.#count);
        redraw();
      });
    }
  }

  /** @param {number} page from 0 */
  choose(page) {
    this.#chosen = page;
    history.replaceState({ page }, '');
  }

  /**
   * draw returns the ids on the current page. Beyond the first page the order is frozen, or whoever speaks would vanish from it.
   * @param {string[]} ranked
   * @param {number} size of a page
   */
  draw(ranked, size) {
    this.#count = Math.max(1, Math.ceil(ranked.length / size));
    this.#current = Math.min(this.#chosen, this.#count - 1);
    if (this.#current === this.#chosen) this.#existedAt = performance.now();
    else if (performance.now() - this.#existedAt > returnTime) this.choose(this.#current);
    this.#order = this.#current ? [...new Set([...this.#order.filter(id => ranked.includes(id)), ...ranked])] : ranked;

    element('pager').hidden = this.#count === 1;
    setIcon(element('page-previous'), 'previous', t('stage.previous'));
    setIcon(element('page-next'), 'next', t('stage.next'));
    setText(element('page-number'), `${this.#current + 1} / ${this.#count}`);
    return this.#order.slice(this.#current * size, (this.#current + 1) * size);
  }
}
