import { t } from './i18n.js';

/** @import { Grant } from './turn.js' */

/**
 * Listing is the document of package colleagues. A node of 0.2.0 sends neither contacts nor a suffix.
 * @typedef {{ user: string, name?: string, extension?: string }} Colleague
 * @typedef {{ name: string, company?: string, number?: string, mobile?: string }} Contact
 * @typedef {{ self: Colleague, colleagues: Colleague[], more?: boolean, contacts?: Contact[], suffix?: string, locations?: string[] }
 *   & Grant} Listing
 */

/**
 * Entry is a colleague, or one number of a contact.
 * @typedef {object} Entry
 * @property {string} address is dialled
 * @property {string} name
 * @property {string} detail is shown below the name
 * @property {string} [username] of a colleague, as the manager typed it
 * @property {string} [extension]
 */

const searchTimeout = 2000; // ms; a call may be waiting for the result
const maxSearch = 64; // characters, as in package colleagues

/**
 * fold makes a text comparable, whatever its case, accents and spacing.
 * @param {string} text
 */
const fold = (text = '') => text.normalize('NFKD').replace(/[\p{M}\p{Cf}]/gu, '').replace(/\s+/g, ' ').trim().toLowerCase();

/** @param {Entry} entry */
const wordsOf = ({ name, detail, username = '' }) => ' ' + fold(`${name} ${detail} ${username}`);

/** Directory finds a user's colleagues and contacts. */
export class Directory {
  #query;
  #suffix = '';
  /** @type {Entry[]} the start of the list, which is all of it in a small office */
  #listed = [];

  /** @param {(search: string) => Promise<Listing | undefined>} query asks a node, and returns nothing if that cannot tell */
  constructor(query) { this.#query = query; }

  /** @param {string} search */
  async list(search) {
    const listing = await this.#query([...search].slice(0, maxSearch).join(''));
    if (!listing) return undefined;
    this.#suffix = listing.suffix ?? this.#suffix;
    const colleagues = listing.colleagues.map(colleague => this.#ofColleague(colleague));
    const contacts = (listing.contacts ?? []).flatMap(ofContact);
    if (!search) this.#listed = [...colleagues, ...contacts];
    return { self: this.#ofColleague(listing.self), colleagues, contacts, more: listing.more,
      contactCount: listing.contacts?.length ?? 0 };
  }

  /**
   * known returns the matches that need no query. It ignores accents and the order of words, which a node does not.
   * @param {string} text
   */
  known(text) { return ranked(this.#listed.filter(entry => matches(entry, text)), text); }

  /**
   * search adds a node's matches to the known ones.
   * @param {string} text
   */
  async search(text) {
    /** @type {Promise<undefined>} */
    const late = new Promise(resolve => { setTimeout(resolve, searchTimeout); });
    const { colleagues = [], contacts = [] } = await Promise.race([this.list(text.replace(/\s+/g, ' ')), late]) ?? {};
    const found = [...colleagues.filter(entry => matches(entry, text)), ...contacts]; // a node also finds the text in the suffix
    return ranked([...found, ...this.known(text).filter(old => !found.some(entry => entry.address === old.address))], text);
  }

  /**
   * named returns the entries that a typed name means exactly. A user name is unique, and so goes before display names.
   * @param {string} name
   */
  async named(name) {
    const found = await this.search(name);
    const user = found.find(entry => entry.address === name) ?? found.find(entry => entry.username === name);
    return user ? [user] : found.filter(entry => [fold(entry.name), fold(entry.username)].includes(fold(name)));
  }

  /**
   * identify returns the entry of a call's other party.
   * @param {string} address
   * @param {boolean} dialled only then may it be an extension: an outside caller's number can look like one
   */
  async identify(address, dialled) {
    const isParty = (/** @type {Entry} */ entry) => entry.address === address || dialled && entry.extension === address;
    return this.#listed.find(entry => entry.address === address) ?? (await this.search(address)).find(isParty);
  }

  /**
   * shorten removes the customer's suffix from a user name.
   * @param {string} user
   */
  shorten(user) { return this.#suffix && user.endsWith(this.#suffix) && user.slice(0, -this.#suffix.length) || user; }

  /**
   * @param {Colleague} colleague
   * @returns {Entry}
   */
  #ofColleague({ user, name, extension }) {
    const username = this.shorten(user);
    return { address: user, name: this.shorten(name || user), detail: extension ?? (name ? username : ''), username, extension };
  }
}

/**
 * @param {Contact} contact
 * @returns {Entry[]}
 */
function ofContact({ name, company, number = '', mobile = '' }) {
  return [[number, number], [mobile, t('list.mobile', { number: mobile })]].filter(([address]) => address)
    .map(([address, shown]) => ({ address, name, detail: [company, shown].filter(Boolean).join(' · ') }));
}

/** @type {(entry: Entry, text: string) => boolean} */
const matches = (entry, text) => entry.address === text || fold(text).split(' ').every(word => wordsOf(entry).includes(word));

/**
 * ranked puts the entries first in which a word begins with the text.
 * @param {Entry[]} entries
 * @param {string} text
 */
function ranked(entries, text) {
  const rank = (/** @type {Entry} */ entry) => wordsOf(entry).includes(' ' + fold(text)) ? 0 : 1;
  return entries.sort((a, b) => rank(a) - rank(b));
}
