// What the switchboard's buttons do.

import { isEmployee } from '../../api.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { ask, dialog, toast } from '../../dialogs.js';
import { field } from '../../forms.js';
import { newKey } from '../../socket.js';
import { localName } from '../../usernames.js';
import { badge, colleaguesByName, partyOf } from './names.js';

/** @typedef {import('./board.js').Board} Board */
/** @typedef {import('./conversations.js').Call} Call */
/** @typedef {import('./conversations.js').Conversation} Conversation */
/** @typedef {{user: string} | {number: string}} Target */

export class Commands {
  #board;

  /** @param {Board} board */
  constructor(board) { this.#board = board; }

  /** @param {Call} call */
  answer(call) { return this.#control('answer-call', call); }

  /** @param {Call} call */
  end(call) { return this.#control('end-call', call); }

  /** @param {Call} call */
  toggleHold(call) { return this.#control('hold-call', call, { on: !call.held }); }

  /** @param {Call} call */
  toggleMute(call) { return this.#control('mute-call', call, { on: !call.muted }); }

  /** @param {Call} call */
  toggleRecording(call) { return this.#control('record-phone-call', call, { on: !call.recording }); }

  /** @param {Call} call */
  async park(call) {
    const { slot } = await this.#control('park-call', call, {});
    toast(t('Parked {name} in slot {slot}.', { name: partyOf(this.#board, call), slot }));
  }

  /** @param {Call} call */
  transfer(call) {
    const title = t('Transfer {name}', { name: partyOf(this.#board, call) });
    return this.#pickTarget(title, t('Transfer'), to => this.#control('transfer-call', call, to));
  }

  /** @param {Conversation} conversation which still rings */
  redirect({ subject, parties }) {
    const call = parties.find(party => party.state === 'ringing' && party.user) ?? subject;
    const title = t('Redirect {name}', { name: partyOf(this.#board, subject) });
    return this.#pickTarget(title, t('Redirect'), to => this.#control('deflect-call', call, to));
  }

  /**
   * Calls a further party into a conversation. The conference belongs to the user's own call, or else to a colleague's.
   * @param {Conversation} conversation
   */
  addParty({ state, own, parties, subject }) {
    const owner = own ?? parties.find(call => call.user) ?? subject;
    return this.#pickTarget(t('Add to the call'), t('Add'), async to => {
      // The callee's account pays for a call between colleagues, so a call's account need not be its user's.
      const account = owner.user && (isEmployee() || state !== 'conference') ? await this.#accountOf(owner.user) : owner.accountId;
      return this.#place(account, { to, join: owner.id });
    });
  }

  /** @param {string} username */
  async #accountOf(username) { return (await this.#board.socket.send({ command: 'get-sip-user', params: { username } })).accountId; }

  /** @param {Conversation} conference */
  async endConference({ parties, subject }) {
    const consequence = t('All {count} participants are hung up.', { count: parties.length });
    if (!await ask(t('End the conference?'), consequence, t('End|verb'), true)) return;
    if (isEmployee()) await Promise.any(parties.map(call => this.end(call))); // it controls only the calls, and some end with the others
    else await this.#send({ command: 'end-conference', params: { conference: subject.conferenceId } });
  }

  /**
   * Rings the user's own phone, and then the target.
   * @param {string} ownUser
   * @param {Target} to
   */
  async call(ownUser, to) {
    const target = 'user' in to ? { type: 'user', name: to.user } : { type: 'phone', number: to.number };
    await this.#place(await this.#accountOf(ownUser), { to: { user: ownUser }, verbs: [{ verb: 'dial', target: [target] }] });
    toast(t('Answer your phone to make the call.'));
  }

  /** @param {string} ownUser */
  newCall(ownUser) { return this.#pickTarget(t('New call'), t('Call|verb'), to => this.call(ownUser, to)); }

  /**
   * @param {import('./board.js').Queue} queue
   * @param {import('./board.js').Agent} agent
   */
  toggleLogin(queue, { username, loggedIn }) {
    return this.#send({ command: 'put-agent-login', params: { group: queue.id, username }, body: { loggedIn: !loggedIn } });
  }

  /**
   * @param {string} command
   * @param {Call} call
   * @param {object} [body]
   */
  #control(command, call, body) { return this.#send({ command, params: { call: call.id }, body, idempotencyKey: newKey() }); }

  /**
   * @param {string | undefined} account
   * @param {object} body
   */
  #place(account, body) { return this.#send({ command: 'make-call', params: { account }, body, idempotencyKey: newKey() }); }

  /** @param {import('../../socket.js').Command} command */
  #send(command) { return this.#board.socket.send(command).finally(() => this.#board.refresh()); }

  /**
   * Asks for a colleague, a group or a number. Typing filters the list, and a click on an entry accepts it.
   * @param {string} title
   * @param {string} verb
   * @param {(to: Target) => Promise<unknown>} accept
   */
  #pickTarget(title, verb, accept) {
    const { groups } = this.#board, colleagues = colleaguesByName(this.#board);
    const entry = (/** @type {string} */ address, /** @type {Node} */ content) => h('li', null, button(content, () => {
      input.value = address;
      input.form?.requestSubmit();
      return false;
    }, { class: 'plain' }));
    const list = h('ul', { class: 'targets' },
      colleagues.map(colleague => entry(colleague.username, badge(colleague))),
      groups.map(({ name, extension, kind }) =>
        entry(name, badge({ username: name, extension, status: kind === 'queue' ? t('Queue') : t('Ring group') }))));
    const filter = () => {
      for (const item of list.children) item.hidden = !item.textContent.toLowerCase().includes(input.value.trim().toLowerCase());
    };
    const label = field(t('Name, extension or number'), 'to', '', { required: true, autocomplete: 'off', oninput: filter });
    /** @type {HTMLInputElement} */
    const input = label.querySelector('input');
    return dialog(title, [label, list], verb, false, () => accept(this.#targetOf(input.value.trim())));
  }

  /**
   * @param {string} text
   * @returns {Target}
   */
  #targetOf(text) {
    const colleagues = [...this.#board.colleagues.values()];
    const named = colleagues.filter(({ name }) => name?.toLowerCase() === text.toLowerCase());
    const colleague = colleagues.find(c => [c.username, localName(c.username), c.extension].includes(text)) ??
    (named.length === 1 ? named[0] : undefined);
    if (colleague) return { user: colleague.username };
    return /^[+*#\d][\d\s*#()/.-]*$/.test(text) ? { number: text } : { user: text };
  }
}
