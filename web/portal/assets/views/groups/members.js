// The form field for a group's members, in the order in which they ring.

import { get } from '../../api.js';
import { button, h } from '../../dom.js';
import { field } from '../../forms.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { userLabel } from '../office/frame.js';

/** @typedef {{username: string, name?: string, extension?: string}} Member */

const suggested = 8;

/** MembersField is a Field of editor.js. Its value is a list of usernames. */
export class MembersField {
  /** @type {Member[]} */
  #members;
  /** @type {Member[]} the users that match the search */
  #found = [];
  /** @type {string | undefined} */
  #customer;
  #searches = 0;
  #chosen = h('ol', { class: 'members', 'aria-label': t('Members') });
  #offers = h('div', { class: 'actions offers', role: 'group', 'aria-label': t('Users to add') });
  #search = field(t('Members'), 'memberSearch', '', {
    type: 'search', placeholder: t('Search by name or extension'), autocomplete: 'off', maxlength: 100, oninput: () => this.#suggest(),
    form: 'none', // it belongs to no form, so that Enter does not save the group
  });

  /** @param {Member[]} members */
  constructor(members) {
    this.#members = [...members];
    this.#search.addEventListener('keydown', (/** @type {KeyboardEvent} */ event) => {
      if (event.key === 'Enter') this.#suggest().then(() => this.#offers.querySelector('button')?.click());
    });
  }

  /**
   * @param {string} customer the id of the customer whose users are offered
   * @param {Member[]} members
   */
  static async of(customer, members) {
    const made = new MembersField(members);
    made.#customer = customer;
    await made.#suggest();
    return made;
  }

  draw() {
    this.#update();
    return h('div', null, this.#search, this.#offers, this.#chosen);
  }

  read() { return { members: this.#members.map(member => member.username) }; }

  async #suggest() {
    const turn = ++this.#searches, customer = this.#customer;
    const search = this.#search.querySelector('input').value.trim(), limit = String(this.#members.length + suggested);
    const { items } = await get('/sip-users' + query({ customer, search, limit }));
    if (turn !== this.#searches) return;
    this.#found = items;
    this.#update();
  }

  /** @type {(text: string, label: string, change: () => void, disabled?: boolean) => HTMLElement} */
  #button = (text, label, change, disabled) => button(text, () => {
    change();
    this.#update();
    const same = [...this.#chosen.querySelectorAll('button:enabled')].find(b => b.ariaLabel === label);
    (same ?? this.#offers.querySelector('button') ?? this.#search.querySelector('input')).focus();
    return false;
  }, { 'aria-label': label, disabled });

  #update() {
    const members = this.#members;
    this.#chosen.replaceChildren(...members.map((member, i) => h('li', null, h('span', null, userLabel(member)),
      this.#button(t('Up'), t('Up: {name}', { name: userLabel(member) }),
        () => members.splice(i - 1, 2, member, members[i - 1]), i === 0),
      this.#button(t('Remove'), t('Remove {name}', { name: userLabel(member) }), () => members.splice(i, 1)))));
    const others = this.#found.filter(user => !members.some(member => member.username === user.username)).slice(0, suggested);
    this.#offers.replaceChildren(...others.map(user => {
      const label = t('Add {name}', { name: userLabel(user) });
      return this.#button(label, label, () => members.push(user));
    }));
    if (this.#found.length === 0) this.#offers.append(h('small', null, t('No employees with a phone were found.')));
  }
}
