import { create, element, field, setText } from './dom.js';

/** @import { Colleague, Directory, Phone } from './phone.js' */

const searchDelay = 250; // ms after the last keystroke
const reloadInterval = 300000;
const retryInterval = 5000;

/** @type {Record<string, string>} */
const labels = { 'available': 'Available', 'offline': 'Offline', 'away': 'Away', 'busy': 'Busy', 'on-the-phone': 'On the phone' };

/**
 * readPresence summarizes a PIDF document (RFC 3863, RFC 4480).
 * @param {string} text
 */
export function readPresence(text) {
  const pidf = new DOMParser().parseFromString(text, 'application/xml');
  const open = pidf.querySelector('basic')?.textContent === 'open';
  const status = pidf.querySelector('activities > *')?.localName ?? (open ? 'available' : 'offline');
  const note = pidf.querySelector('note')?.textContent ?? '';
  return { status, text: [...new Set([labels[status], note])].filter(Boolean).join(' · ') };
}

/**
 * @param {string} className
 * @param {string} textContent
 */
const span = (className, textContent = '') => create('span', { className, textContent });

/** ColleagueList shows the colleagues that match the search field. It subscribes to the presence of those only. */
export class ColleagueList {
  #phone;
  #handlers;
  /** @type {Map<string, { item: HTMLElement, unsubscribe: () => void }>} by the colleague's JSON, so that an edit makes a new row */
  #rows = new Map();
  #timer = 0;
  #query = 0; // counts them, so that a late response is ignored

  /**
   * @param {Phone} phone
   * @param {{ choose: (colleague: Colleague) => void, identify: (self: Colleague) => void }} handlers
   */
  constructor(phone, handlers) {
    this.#phone = phone;
    this.#handlers = handlers;
    element('people').replaceChildren();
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
      const search = field('search').value.trim(), directory = await this.#phone.directory(search);
      if (query !== this.#query) return;
      this.#loadAfter(directory ? reloadInterval : retryInterval);
      if (directory) this.#show(directory, search);
      else setText(element('list-note'), 'The list is not available at the moment. You can still dial.');
    }, delay);
  }

  /**
   * @param {Directory} directory
   * @param {string} search
   */
  #show({ self, colleagues, more }, search) {
    this.#handlers.identify(self);
    const old = this.#rows, list = element('people');
    this.#rows = new Map(colleagues.map(colleague => {
      const key = JSON.stringify(colleague);
      return [key, old.get(key) ?? this.#row(colleague)];
    }));
    for (const [key, row] of old) if (!this.#rows.has(key)) row.unsubscribe();
    const items = [...this.#rows.values()].map(row => row.item);
    if (items.length !== list.children.length || items.some((item, i) => item !== list.children[i])) list.replaceChildren(...items);
    const none = search ? 'No colleague matches.' : 'You have no colleagues yet.';
    setText(element('list-note'), more ? `These are the first ${items.length}. Search to find others.` : items.length ? '' : none);
  }

  /** @param {Colleague} colleague */
  #row(colleague) {
    const shown = colleague.name || colleague.user;
    const face = span('face', [...shown][0].toUpperCase()), name = span('name', shown), notes = span('notes');
    face.ariaHidden = 'true';
    name.append(span('', colleague.extension ?? (colleague.name ? colleague.user : '')));
    const button = create('button', { type: 'button', onclick: () => this.#handlers.choose(colleague) });
    button.append(face, span('hidden', 'Call '), name, notes);
    const item = document.createElement('li');
    item.dataset.user = colleague.user;
    item.append(button);
    /** @param {{ status: string, text: string }} presence */
    const show = ({ status, text }) => {
      item.dataset.status = status;
      setText(notes, text);
    };
    const end = this.#phone.client.subscribe('presence', colleague.user, pidf => show(readPresence(pidf)));
    return {
      item,
      unsubscribe() {
        end();
        show({ status: '', text: '' });
      },
    };
  }
}
