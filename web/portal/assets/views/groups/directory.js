// A customer's users, groups and mailboxes as destinations: their names, and the field that chooses one.

import { all, get, path } from '../../api.js';
import { h } from '../../dom.js';
import { choice, field } from '../../forms.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { link } from '../../parts.js';
import { localName } from '../../usernames.js';
import { userLabel } from '../office/frame.js';
import { groupPath, kinds } from './kinds.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {{value: string, text: string, aliases?: unknown[], page?: string}} Entry value and aliases are as a phone dials them */
/** @typedef {{title: string, kind: string, entries: Entry[]}} Section */

const mostUsers = 5000;

/** other is the choice for a typed destination. Nothing is dialled like it. */
const other = ':other';

/**
 * groupedChoice is a select with plain options before and after its sections.
 * @param {string} label
 * @param {string} name
 * @param {string} value
 * @param {{first: string[][], sections: Section[], last: string[][]}} options
 * @param {Values} [attributes]
 */
export function groupedChoice(label, name, value, { first, sections, last }, attributes) {
  const box = choice(label, name, value, [...first, ...last], attributes);
  box.querySelector('select').options[first.length - 1].after(...sections.filter(s => s.entries.length > 0).map(s =>
    h('optgroup', { label: s.title }, s.entries.toSorted((a, b) => a.text.localeCompare(b.text))
      .map(e => h('option', { value: e.value, selected: e.value === value }, e.text)))));
  return box;
}

export class Directory {
  /** @type {Section[]} */
  sections = [];
  /** @type {Record<string, string>} by feature; empty if the customer has turned it off */
  codes = {};

  /** @param {string} [customer] its id. Without one, destinations are typed */
  static async of(customer) {
    const directory = new Directory();
    if (!customer) return directory;
    const [groups, users, office] = await Promise.all([
      all('/groups' + query({ customer })), all('/sip-users' + query({ customer }), mostUsers), get(path('customers', customer, 'office')),
    ]);
    directory.codes = Object.fromEntries(office.codes.map((/** @type {Values} */ c) => [c.feature, c.code]));
    const mailbox = directory.codes['leave-message'];
    /** @type {(user: Values, code: string, text: string) => Entry} */
    const ofUser = ({ username, extension }, code, text) =>
      ({ value: code + localName(username), aliases: [code + username, code + extension], text, page: path('users', 'show', username) });
    directory.sections = [
      ...Object.entries(kinds).map(([kind, { plural }]) => ({
        title: plural, kind: 'group',
        entries: groups.filter(g => g.kind === kind)
          .map(g => ({ value: g.name, aliases: [g.extension, g.id], text: g.name, page: groupPath(g) })),
      })),
      { title: t('Employees'), kind: 'user', entries: users.map(u => ofUser(u, '', userLabel(u))) },
      {
        title: t('Voice mail'), kind: 'mailbox',
        entries: mailbox ? users.map(u => ofUser(u, mailbox, t('Mailbox of {name}', { name: userLabel(u) }))) : [],
      },
    ];
    return directory;
  }

  /** @param {string} [to] */
  #find = to => to ? this.sections.flatMap(s => s.entries).find(e => e.value === to || e.aliases?.includes(to)) : undefined;

  /**
   * show returns a destination by its name, or undefined for none.
   * @param {string} [to]
   */
  show(to) {
    const entry = this.#find(to);
    return entry ? link(entry.page, entry.text) : to;
  }

  /**
   * @param {string} label
   * @param {string} name
   * @param {{none: string, required?: boolean, repeats?: boolean, apiName?: string}} options none is the text for no destination.
   *   repeats offers the edited menu itself
   * @returns {import('../../editor.js').Field}
   */
  field = (label, name, { none, required, repeats, apiName = name }) => ({
    draw: group => {
      const to = group[name] ?? '', value = this.#find(to)?.value ?? (to && other), typed = h('div', { class: 'typed' });
      const update = (/** @type {string} */ chosen) => typed.replaceChildren(chosen !== other ? ''
        : field(t('Phone number or extension'), name + 'Typed', value === other ? to : '',
          { required: true, maxlength: 128, autocomplete: 'off' }));
      update(value);
      return h('div', { 'data-field': apiName }, groupedChoice(label, name, value, {
        first: [['', none], ...repeats && group.name ? [[group.name, t('Repeat the greeting')]] : []],
        sections: this.sections.map(s => ({ ...s, entries: s.entries.filter(e => e.value !== group.name) })),
        last: [[other, t('Another number…')]],
      }, { required, onchange: (/** @type {Values} */ { target }) => update(target.value) }), typed);
    },
    read: form => ({ [name]: String(form.get(name + 'Typed') ?? form.get(name)).trim() }),
  });
}
