// The user's private messages, of which no node keeps a copy (callflow/browser/private.go), and the drafts for each recipient.

import { t } from './i18n.js';
import { isBrowser, translateMark } from './language.js';
import { maxMessages } from './meeting.js';

/**
 * @typedef {{id: string, name: string}} Peer the other party
 * @typedef {'sending' | 'undelivered' | 'unconfirmed'} Delivery
 * @typedef {import('./meeting.js').Message & {peer: Peer, delivery?: Delivery, restored?: boolean}} PrivateMessage
 * @typedef {{messages: PrivateMessage[], to?: Peer, drafts: Record<string, string>, namesakes: [string, string[]][]}} SavedPrivateChat
 */

/** After these errors the recipient may have the message all the same. */
const uncertain = ['no-receipt', 'unconfirmed'];

export class PrivateChat {
  /** @type {PrivateMessage[]} */
  messages = [];
  /** @type {Peer | undefined} without one, messages go to everybody; only the user changes it during a call */
  to;
  /** @type {(message: PrivateMessage) => void} is called once for each message */
  onMessage = () => {};
  /** @type {Record<string, string>} those that are not in the field, by recipient; the public one has the empty id */
  #drafts = {};
  /** The text that was typed before a recipient was chosen. It follows the choice until it is edited. */
  #carried = '';
  /** @type {Map<string, string[]>} the ids that have had each name */
  #namesakes = new Map();
  #meeting;
  #input;

  /**
   * @param {import('./meeting.js').Meeting} meeting
   * @param {{value: string}} input the field for messages
   */
  constructor(meeting, input) {
    this.#meeting = meeting;
    this.#input = input;
    meeting.on('signal', ({ kind, id, from, name, text, at }) => {
      if (kind === 'private') this.#add({ id, from, name, text, at, peer: { id: from, name } });
    });
    meeting.on('done', ({ key }) => this.#settle(key, undefined));
    meeting.on('failed', ({ key, error = '' }) => this.#settle(key, uncertain.includes(error) ? 'unconfirmed' : 'undelivered'));
    meeting.on('end', () => {
      this.choose(undefined);
      this.messages = [];
      this.#drafts = {};
      this.#namesakes.clear();
    });
  }

  get publicDraft() { return this.to ? this.#drafts[''] ?? '' : this.#input.value; }

  set publicDraft(text) {
    if (this.to) this.#drafts[''] = text;
    else this.#input.value = text;
  }

  /** @returns {SavedPrivateChat} */
  get saved() {
    const drafts = { ...this.#drafts, [this.to?.id ?? '']: this.#input.value };
    return { messages: this.messages, to: this.to, drafts, namesakes: [...this.#namesakes] };
  }

  /** @param {SavedPrivateChat} saved */
  restore({ messages, to, drafts, namesakes }) {
    this.#namesakes = new Map(namesakes);
    this.to = to;
    this.#drafts = drafts;
    this.#input.value = drafts[to?.id ?? ''] ?? '';
    for (const message of messages) this.#add({ ...message, restored: true });
  }

  /**
   * reaches reports whether the user can write to a participant. Phones have no chat.
   * @param {import('./meeting.js').Person} person
   */
  reaches({ id, name }) { return Boolean(this.#meeting.self.canSignal) && id !== this.#meeting.self.id && isBrowser(name); }

  /**
   * nameOf tells namesakes apart, because anybody can type any name. Its additions follow the browser mark, where no typed text can be.
   * @param {Peer} peer
   */
  nameOf({ id, name }) {
    const ids = this.#namesakes.get(name) ?? [];
    if (!ids.includes(id)) this.#namesakes.set(name, [...ids, id]);
    const number = (ids.includes(id) ? ids.indexOf(id) : ids.length) + 1;
    const moderates = this.#meeting.everybody.some(person => person.id === id && person.host);
    return [translateMark(name), number > 1 && number, moderates && t('people.moderator')].filter(Boolean).join(' · ');
  }

  /**
   * choose changes the recipient. A draft stays with the person for whom it was written.
   * @param {Peer | undefined} peer
   */
  choose(peer) {
    const text = this.#input.value;
    const carries = peer && !this.#drafts[peer.id] && (!this.to || text === this.#carried);
    this.#drafts[this.to?.id ?? ''] = carries ? '' : text;
    this.#carried = carries ? text : '';
    this.to = peer && { id: peer.id, name: peer.name };
    this.#input.value = carries ? text : this.#drafts[peer?.id ?? ''] ?? '';
  }

  /**
   * @param {Peer} peer
   * @param {string} text
   */
  send(peer, text) {
    const meeting = this.#meeting, from = meeting.self.id ?? '';
    // The estimate of the node's time lags a little, and an answer must not precede its question.
    const at = new Date(Math.max(meeting.now, ...[...this.messages, ...meeting.chat].map(m => Date.parse(m.at)))).toISOString();
    const id = crypto.randomUUID(), name = (meeting.everybody.find(p => p.id === from) ?? meeting.savedCall)?.name ?? '';
    this.#add({ id, from, name, text, at, peer, delivery: 'sending' });
    meeting.command('private', { key: id, id: peer.id, text });
  }

  /** @param {PrivateMessage} message */
  #add(message) {
    if (this.messages.some(({ id }) => id === message.id)) return;
    this.messages = [...this.messages, message].slice(-maxMessages);
    this.onMessage(message);
  }

  /**
   * @param {string | undefined} key
   * @param {Delivery | undefined} delivery
   */
  #settle(key, delivery) {
    const message = this.messages.find(({ id }) => id === key);
    if (message) message.delivery = delivery;
  }
}
