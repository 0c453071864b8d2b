import { dialable } from './address.js';
import { create, element, field, setText } from './dom.js';
import { t } from './i18n.js';
import { showProblem } from './problem.js';

/** @import { Directory, Entry } from './directory.js' */

/** @typedef {{ address: string, name?: string }} Destination */

const searchDelay = 250; // ms after the last keystroke
const maxSuggestions = 6;

/**
 * DestinationField takes a name or a number, and suggests colleagues and contacts. It is a combobox of WAI-ARIA with manual selection:
 * Enter takes the typed text unless the user has moved to a suggestion, so 112 never turns into the extension 1120.
 */
export class DestinationField {
  #input;
  #list;
  #directory;
  #picked;
  /** @type {Entry[]} */
  #entries = [];
  #active = -1;
  /** @type {Destination | undefined} counts while the field has its name */
  #chosen;
  #timer = 0;
  #query = 0; // counts them, so that a late response is ignored
  #reading = 0; // likewise, so that a double click makes one call

  /**
   * @param {string} id of the input. Its listbox is ID-suggestions
   * @param {() => Directory | undefined} directory that of the user who is signed in
   * @param {() => void} [picked] is called after the user has taken a suggestion
   */
  constructor(id, directory, picked) {
    this.#input = field(id);
    this.#list = element(`${id}-suggestions`);
    this.#directory = directory;
    this.#picked = picked;
    this.#input.addEventListener('input', () => {
      this.#chosen = undefined;
      this.#suggest();
    });
    this.#input.addEventListener('keydown', event => this.#press(event));
    for (const type of ['blur', 'change']) this.#input.addEventListener(type, () => this.#close());
    this.#list.addEventListener('mousedown', event => event.preventDefault()); // keeps the focus in the field
  }

  /** @param {Destination} destination */
  fill(destination) {
    this.#chosen = destination;
    this.#input.value = destination.name || destination.address;
    this.#close();
  }

  /**
   * read returns nothing if the user has to choose first, or has gone on meanwhile. A number never waits for the directory.
   * @returns {Promise<Destination | undefined>}
   */
  async read() {
    this.#close();
    const typed = this.#input.value, address = dialable(typed), reading = ++this.#reading;
    if (this.#chosen?.name === typed) return this.#chosen;
    if (/^[\d+*#]*$/.test(address)) return { address };
    const entries = await this.#directory()?.named(address) ?? [];
    if (reading !== this.#reading || typed !== this.#input.value) return undefined;
    if (entries.length < 2) return entries[0] ?? { address };
    showProblem(t('dial.ambiguous'));
    this.#input.focus();
    this.#show(entries);
    return undefined;
  }

  #suggest() {
    this.#close();
    const text = dialable(this.#input.value), directory = this.#directory(), query = this.#query;
    if (!text || !directory) return;
    this.#show(directory.known(text).slice(0, maxSuggestions));
    this.#timer = setTimeout(async () => {
      const found = await directory.search(text);
      if (query !== this.#query) return;
      // Those on the screen keep their places, because the user may be about to take one.
      const more = found.filter(entry => !this.#entries.some(shown => shown.address === entry.address));
      this.#show(more.slice(0, maxSuggestions - this.#entries.length));
      setText(element('found'), this.#entries.length ? t('dial.found', { count: this.#entries.length }) : '');
    }, searchDelay);
  }

  /** @param {KeyboardEvent} event */
  #press(event) {
    const count = this.#entries.length;
    if (event.isComposing) return;
    if (event.key === 'ArrowDown' && !count) this.#suggest();
    else if (event.key === 'ArrowDown') this.#activate((this.#active + 1) % count);
    else if (event.key === 'ArrowUp' && count) this.#activate((this.#active < 1 ? count : this.#active) - 1);
    else if (event.key === 'Enter' && this.#active >= 0) this.#pick(this.#entries[this.#active]);
    else if (event.key === 'Escape') this.#close();
    else return;
    event.preventDefault();
  }

  /** @param {Entry} entry */
  #pick(entry) {
    this.fill(entry);
    this.#picked?.();
  }

  /** @param {Entry[]} entries are added to the list */
  #show(entries) {
    for (const entry of entries) {
      const id = `${this.#list.id}-${this.#entries.push(entry)}`;
      this.#list.append(create('div', { id, role: 'option', className: 'name', onclick: () => this.#pick(entry) },
        entry.name, create('span', {}, entry.detail)));
    }
    this.#list.hidden = this.#entries.length === 0;
    this.#input.ariaExpanded = String(!this.#list.hidden);
    if (this.#active < 0) this.#list.firstElementChild?.scrollIntoView({ block: 'nearest' }); // from behind a phone's keyboard
  }

  /** @param {number} index */
  #activate(index) {
    this.#active = index;
    const options = [...this.#list.children];
    options.forEach((option, i) => { option.ariaSelected = String(i === index); });
    this.#input.setAttribute('aria-activedescendant', options[index].id);
    options[index].scrollIntoView({ block: 'nearest' });
  }

  #close() {
    clearTimeout(this.#timer);
    this.#query++;
    this.#entries = [];
    this.#active = -1;
    this.#input.removeAttribute('aria-activedescendant');
    this.#list.replaceChildren();
    this.#show([]);
    setText(element('found'), '');
  }
}
