// Lists that the API searches and pages, so that their length does not matter.

import { get } from './api.js';
import { button, h, table } from './dom.js';
import { t } from './i18n.js';

const pageSize = 50;
const maxRequests = 10; // for one page
const fillTime = 1000; // ms, after which a slow search shows what it has found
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
  #label;
  #source = '';
  #search = '';
  /** @type {string[]} the cursors that led to the current page */
  #cursors = [];
  #typing = 0;

  /** @param {string} label of the search field, such as "Search rooms" */
  constructor(label) {
    this.#label = label;
    window.addEventListener('hashchange', () => { this.#source = ''; this.#reset(''); }, { capture: true });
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
   * @param {Record<string, string | undefined>} [filters] further parameters; empty ones are left out. search is the initial search text
   * @returns {Promise<Page<T>>}
   */
  async load(path, filters = {}) {
    const source = path + query(filters);
    if (source !== this.#source) this.#reset(filters.search ?? this.#search);
    this.#source = source;
    const page = await readPage(path, { ...filters, search: this.#search }, this.#cursors.at(-1));
    if (page.items.length > 0 || page.next || this.#cursors.length === 0) return page;
    this.#cursors.pop(); // a full page has a cursor even if nothing follows
    return { ...await this.load(path, filters), next: undefined };
  }

  /** searching is true while there is a search text. A search may read a whole table, so do not repeat it every few seconds. */
  get searching() { return this.#search !== ''; }

  /**
   * draw returns the search field, the table and the buttons for paging.
   * @template T
   * @param {Page<T>} page
   * @param {Column<T>[]} columns
   * @param {unknown} empty shown if the list has no items at all
   * @param {string} [caption]
   */
  draw(page, columns, empty, caption = '') {
    return this.around(page, table(caption, columns, page.items, ''), empty);
  }

  /**
   * around is draw for items that are not shown as a table.
   * @param {Page<unknown>} page
   * @param {unknown} content
   * @param {unknown} empty
   */
  around(page, content, empty) {
    const found = page.items.length > 0, none = this.searching ? t('Nothing matches “{text}”.', { text: this.#search }) : empty;
    return [(found || this.searching) && this.searchField(), found ? content : h('p', { class: 'empty' }, none), this.pager(page)];
  }

  /** searchField reloads the page when the typing pauses. */
  searchField() {
    const label = this.#label;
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
      h('input', { type: 'search', name: 'search', 'aria-label': label, placeholder: label, value: this.#search, maxlength: 100,
        autocomplete: 'off', oninput }));
  }

  /** @param {Page<unknown>} page */
  pager({ next }) {
    const number = this.#cursors.length + 1;
    const turn = (/** @type {string[]} */ cursors) => (/** @type {{target: Element}} */ { target }) => {
      this.#cursors = cursors;
      target.closest('.pager')?.parentElement?.scrollIntoView();
    };
    return (number > 1 || Boolean(next)) && h('div', { class: 'actions pager', role: 'group', 'aria-label': t('Pages of the list') },
      button(t('Previous'), turn(this.#cursors.slice(0, -1)), { disabled: number === 1 }),
      h('span', { class: 'soft' }, t('Page {number}', { number })),
      button(t('Next'), turn([...this.#cursors, next ?? '']), { disabled: !next }));
  }
}

/**
 * readPage fills a page. Some lists, such as calls, answer with fewer items than requested, and a cursor to go on from.
 * @param {string} path
 * @param {Record<string, string | undefined>} parameters
 * @param {string} [after]
 * @returns {Promise<Page<any>>}
 */
async function readPage(path, parameters, after) {
  const items = [], began = Date.now();
  for (let requests = 1; ; requests++) {
    const page = await get(path + query({ ...parameters, after, limit: String(pageSize - items.length) }));
    items.push(...page.items);
    after = page.next;
    const enough = Date.now() - began < fillTime ? pageSize : 1;
    if (!after || items.length >= enough || requests === maxRequests) return { ...page, items };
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
