import { create, element, field, setText } from './dom.js';
import { fromNode, lookUp, t } from './i18n.js';

/** @import { Directory, Entry } from './directory.js' */
/** @import { Phone } from './phone.js' */

const searchDelay = 250; // ms after the last keystroke
const reloadInterval = 300000;
const retryInterval = 5000;
const maxContacts = 20; // in a node's response

/**
 * readPresence summarizes a PIDF document (RFC 3863, RFC 4480).
 * @param {string} text
 */
export function readPresence(text) {
  const pidf = new DOMParser().parseFromString(text, 'application/xml');
  const open = pidf.querySelector('basic')?.textContent === 'open';
  const status = pidf.querySelector('activities > *')?.localName ?? (open ? 'available' : 'offline');
  const note = pidf.querySelector('note')?.textContent ?? '';
  return { status, note, text: [...new Set([lookUp(`presence.${status}`), fromNode(note)])].filter(Boolean).join(' · ') };
}

/**
 * @param {string} className
 * @param {string} textContent
 */
const span = (className, textContent = '') => create('span', { className, textContent });

/** ColleagueList shows the colleagues and contacts that match the search field. It subscribes to the presence of those colleagues only. */
export class ColleagueList {
  #phone;
  #handlers;
  /** @type {Map<string, { item: HTMLElement, unsubscribe: () => void }>} by the colleague's JSON, so that an edit makes a new row */
  #rows = new Map();
  #timer = 0;
  #query = 0; // counts them, so that a late response is ignored

  /**
   * @param {Phone} phone
   * @param {{ choose: (entry: Entry) => void, identify: (self: Entry) => void }} handlers
   */
  constructor(phone, handlers) {
    this.#phone = phone;
    this.#handlers = handlers;
    for (const id of ['people', 'contacts']) element(id).replaceChildren();
    field('search').value = '';
    element('search').oninput = () => this.#loadAfter(searchDelay);
  }

  /** start is for a phone that has gone online. */
  start() { this.#loadAfter(0); }

  /** stop leaves the names in place, without their presence. */
  stop() {
    clearTimeout(this.#timer);
    this.#query++;
    for (const row of this.#rows.values()) row.unsubscribe();
    this.#rows.clear();
  }

  /** @param {number} delay */
  #loadAfter(delay) {
    clearTimeout(this.#timer);
    const query = ++this.#query;
    this.#timer = setTimeout(async () => {
      if (this.#phone.state !== 'online') return;
      const search = field('search').value.trim(), directory = await this.#phone.directory.list(search);
      if (query !== this.#query) return;
      this.#loadAfter(directory ? reloadInterval : retryInterval);
      if (directory) this.#show(directory, search);
      else for (const id of ['list-note', 'contacts-note']) setText(element(id), t('list.unavailable'));
    }, delay);
  }

  /**
   * @param {NonNullable<Awaited<ReturnType<Directory['list']>>>} directory
   * @param {string} search
   */
  #show({ self, colleagues, more, contacts, contactCount }, search) {
    this.#handlers.identify(self);
    const old = this.#rows, list = element('people');
    this.#rows = new Map(colleagues.map(colleague => {
      const key = JSON.stringify(colleague);
      return [key, old.get(key) ?? this.#row(colleague)];
    }));
    for (const [key, row] of old) if (!this.#rows.has(key)) row.unsubscribe();
    const items = [...this.#rows.values()].map(row => row.item);
    if (items.length !== list.children.length || items.some((item, i) => item !== list.children[i])) list.replaceChildren(...items);
    const none = search ? t('list.no-colleague') : t('list.no-colleagues');
    setText(element('list-note'), more ? t('list.more', { count: items.length }) : items.length ? '' : none);
    this.#showContacts(contacts, contactCount, search);
  }

  /** @type {(numbers: Entry[], count: number, search: string) => void} */
  #showContacts(numbers, count, search) {
    const items = numbers.map(entry => this.#item(entry)), list = element('contacts');
    if (items.map(item => item.textContent).join('') !== list.textContent) list.replaceChildren(...items); // keeps the focus
    const none = t(search ? 'list.no-contact' : 'list.no-contacts');
    setText(element('contacts-note'), count >= maxContacts ? t('list.more', { count }) : count ? '' : none);
  }

  /**
   * @param {Entry} entry
   * @param {HTMLElement[]} more
   */
  #item(entry, ...more) {
    const face = span('face', [...entry.name][0]?.toUpperCase()), name = span('name', entry.name);
    face.ariaHidden = 'true';
    name.append(span('', entry.detail));
    return create('li', {}, create('button', { type: 'button', onclick: () => this.#handlers.choose(entry) },
      face, span('hidden', `${t('dial.call')} `), name, ...more));
  }

  /** @param {Entry} colleague */
  #row(colleague) {
    const notes = span('notes'), item = this.#item(colleague, notes);
    item.dataset.user = colleague.address;
    /** @param {{ status: string, text: string }} presence */
    const show = ({ status, text }) => {
      item.dataset.status = status;
      setText(notes, text);
    };
    const end = this.#phone.client.subscribe('presence', colleague.address, pidf => show(readPresence(pidf)));
    return {
      item,
      unsubscribe() {
        end();
        show({ status: '', text: '' });
      },
    };
  }
}
