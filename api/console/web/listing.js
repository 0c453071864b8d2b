// Lists that the API searches and pages, so that their length does not matter.

import { get } from './api.js';
import { button, h, table } from './dom.js';

const pageSize = 50;
const typingPause = 250; // ms

/**
 * @template T
 * @typedef {[title: string, content: (item: T) => unknown, className?: string]} Column
 */

/**
 * @template T
 * @typedef {{items: T[], next?: string}} Page
 */

/** Listing holds a list's search text and position. Keep one for each list in a constant of the view's module. */
export class Listing {
  #noun;
  #source = '';
  #search = '';
  /** @type {string[]} the cursors that led to the current page */
  #cursors = [];
  #typing = 0;

  /** @param {string} noun the items, in the plural: rooms */
  constructor(noun) {
    this.#noun = noun;
    window.addEventListener('hashchange', () => this.#reset(''), { capture: true });
  }

  /** @param {string} search */
  #reset(search) {
    this.#search = search;
    this.#cursors = [];
  }

  /**
   * load reads the current page.
   * @template T
   * @param {string} path of a list that has the parameters search, after and limit
   * @param {Record<string, string | undefined>} [filters] further parameters; empty ones are left out
   * @returns {Promise<Page<T>>}
   */
  async load(path, filters = {}) {
    const source = path + query(filters);
    if (source !== this.#source) this.#cursors = [];
    this.#source = source;
    const page = await get(path + query({ ...filters, search: this.#search, after: this.#cursors.at(-1), limit: String(pageSize) }));
    if (page.items.length > 0 || this.#cursors.length === 0) return page;
    this.#cursors.pop(); // a full page has a cursor even if nothing follows
    return { ...await this.load(path, filters), next: undefined };
  }

  /**
   * draw returns the search field, the table and the buttons for paging.
   * @template T
   * @param {Page<T>} page
   * @param {Column<T>[]} columns
   * @param {unknown} empty shown if the list has no items at all
   * @param {string} [caption]
   */
  draw(page, columns, empty, caption = '') {
    const none = this.#search ? `No ${this.#noun} match “${this.#search}”.` : empty;
    return [(page.items.length > 0 || this.#search !== '') && this.searchField(), table(caption, columns, page.items, none), this.pager(page)];
  }

  /** searchField reloads the page when the typing pauses. */
  searchField() {
    const label = `Search ${this.#noun}`;
    const onsubmit = (/** @type {{target: HTMLFormElement}} */ { target }) => {
      clearTimeout(this.#typing);
      this.#reset(target.search.value.trim());
    };
    const oninput = (/** @type {{target: HTMLInputElement}} */ { target: { form } }) => {
      const submit = () => {
        if (form?.hasAttribute('aria-busy')) this.#typing = setTimeout(submit, typingPause); // a busy form ignores it
        else if (form?.isConnected) form.requestSubmit();
      };
      clearTimeout(this.#typing);
      this.#typing = setTimeout(submit, typingPause);
    };
    return h('form', { role: 'search', 'aria-label': label, class: 'finder', key: label, onsubmit },
      h('input', { type: 'search', name: 'search', 'aria-label': label, placeholder: label, maxlength: 100, autocomplete: 'off', oninput }));
  }

  /** @param {Page<unknown>} page */
  pager({ next }) {
    const number = this.#cursors.length + 1;
    return (number > 1 || Boolean(next)) && h('div', { class: 'actions pager', role: 'group', 'aria-label': `Pages of ${this.#noun}` },
      button('Previous', () => { this.#cursors.pop(); }, { disabled: number === 1 }),
      h('span', { class: 'soft' }, `Page ${number}`),
      button('Next', () => { if (next) this.#cursors.push(next); }, { disabled: !next }));
  }
}

/**
 * query returns a query string with its question mark. Empty values are left out.
 * @param {Record<string, string | undefined>} parameters
 */
export function query(parameters) {
  const text = new URLSearchParams(Object.entries(parameters).flatMap(([name, value]) => value ? [[name, value]] : [])).toString();
  return text && '?' + text;
}
