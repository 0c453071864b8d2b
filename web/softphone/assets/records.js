import { routeToSpeaker } from './devices.js';
import { create, element, field, onSubmit, setText } from './dom.js';
import { t } from './i18n.js';
import { locale } from './language.js';
import { staysSignedIn } from './phonesignin.js';
import { openSession, request } from './session.js';
import { minutes } from './words.js';

/** @import { Credentials } from './client.js' */
/** @import { Destination } from './destination.js' */

/**
 * @typedef {{ direction: string, party?: string, partyName?: string, startedAt: string, outcome: string, durationSeconds: number }} Past
 * @typedef {{ id: string, from?: string, fromName?: string, receivedAt: string, lengthSeconds: number, heard: boolean, text?: string }} Mail
 */

const tabs = ['colleagues', 'contacts', 'history', 'messages'];

/** @param {string} time */
const when = time => new Date(time).toLocaleString(locale(), { month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' });

/**
 * @param {string} label
 * @param {() => void} onclick
 */
const button = (label, onclick) => create('button', { type: 'button', className: 'small', onclick }, label);

/** Records switches between the page's lists, and fills those that come from the API: the call history and the voice messages. */
export class Records {
  /** @type {Credentials | undefined} */
  #credentials;
  #tab = tabs[0];
  #load = 0; // counts them, so that a late response is ignored
  /** @type {ReturnType<typeof openSession>} */
  #opening = Promise.resolve({});
  #choose;
  #shorten;
  #player = /** @type {HTMLAudioElement} */ (element('player'));

  /**
   * @param {(destination: Destination) => void} choose
   * @param {(user: string) => string} shorten returns a user name as it is shown
   */
  constructor(choose, shorten) {
    this.#shorten = shorten;
    this.#choose = choose;
    for (const tab of tabs) element(`show-${tab}`).addEventListener('click', () => this.#select(tab));
    onSubmit('unlock', () => {
      this.refresh(field('pin').value);
      field('pin').value = '';
    });
    this.#player.addEventListener('error', () => setText(element('records-note'), t('records.unplayable')));
  }

  /** @param {Credentials} credentials of a user who has signed in */
  start(credentials) {
    this.#credentials = credentials;
    this.#open(credentials); // now, for the link to the user's page
  }

  /** stop resolves when no session is being opened any more. */
  async stop() {
    this.#credentials = undefined;
    this.#select(tabs[0]);
    await this.#opening;
  }

  pause() { this.#player.pause(); }

  /** @param {string} [pin] */
  async refresh(pin) {
    const load = ++this.#load, isHistory = this.#tab === 'history';
    if (!this.#credentials || element('records').hidden) return;
    const path = `/sip-users/${encodeURIComponent(this.#credentials.user)}/${isHistory ? 'calls' : 'mailbox/messages'}`;
    const { open, needsPIN, problem } = await this.#open(this.#credentials, pin);
    /** @type {any[] | undefined} */
    const items = open ? (await request('GET', path)).body.items : undefined;
    if (load !== this.#load) return;
    element('unlock').hidden = !needsPIN;
    element('entries').replaceChildren(...(items ?? []).map(item => isHistory ? this.#call(item) : this.#message(item, path)));
    const empty = isHistory ? t('records.no-calls') : t('records.no-messages');
    setText(element('records-note'), problem ?? (needsPIN || items?.length ? '' : items ? empty : t('records.unavailable')));
  }

  /**
   * @param {Credentials} credentials
   * @param {string} [pin]
   */
  #open(credentials, pin) {
    return this.#opening = this.#opening.then(() => openSession(credentials, { pin, temporary: !staysSignedIn(credentials.user) }));
  }

  /** @param {string} chosen */
  #select(chosen) {
    this.#tab = chosen;
    for (const tab of tabs) element(`show-${tab}`).ariaPressed = String(tab === chosen);
    element('colleagues').hidden = chosen !== 'colleagues';
    element('phone-book').hidden = chosen !== 'contacts';
    element('records').hidden = chosen === 'colleagues' || chosen === 'contacts';
    element('search').hidden = !element('records').hidden;
    element('entries').replaceChildren();
    setText(element('records-note'), t('records.loading'));
    this.#closePlayer();
    this.refresh();
  }

  #closePlayer() {
    this.#player.hidden = true;
    this.#player.removeAttribute('src');
    this.#player.load();
  }

  /**
   * @param {string | undefined} party
   * @param {string | undefined} name
   * @param {(string | false)[]} facts
   * @param {HTMLElement[]} actions
   */
  #row(party = '', name, facts, ...actions) {
    const address = /^[1-9]\d{7,14}$/.test(party) ? `+${party}` : party; // records have international numbers without their plus
    if (/^[^\s:]+$/.test(address)) actions.unshift(button(t('dial.call'), () => this.#choose({ address, name }))); // no room or URI
    const shown = this.#shorten(name || address) || t('records.unknown');
    return create('li', {},
      create('span', { className: 'name' }, shown, create('span', {}, facts.filter(Boolean).join(' · '))),
      create('span', { className: 'actions' }, ...actions));
  }

  /** @param {Past} call */
  #call({ direction, party, partyName, startedAt, outcome, durationSeconds }) {
    const kind = direction === 'outgoing' ? 'outgoing' : outcome === 'unanswered' ? 'missed' : 'incoming';
    const row = this.#row(party, partyName, [t(`records.${kind}`), when(startedAt), outcome === 'answered' && minutes(durationSeconds)]);
    row.classList.toggle('missed', kind === 'missed');
    return row;
  }

  /**
   * @param {Mail} message
   * @param {string} list its path
   */
  #message({ id, from, fromName, receivedAt, lengthSeconds, heard, text }, list) {
    const path = `${list}/${encodeURIComponent(id)}`;
    const row = this.#row(from, fromName, [!heard && t('records.new'), when(receivedAt), minutes(lengthSeconds)],
      button(t('records.play'), () => this.#play(path, heard)), button(t('records.delete'), () => this.#delete(path)));
    if (text) row.append(create('p', { className: 'soft' }, text));
    return row;
  }

  /**
   * @param {string} path
   * @param {boolean} heard
   */
  #play(path, heard) {
    Object.assign(this.#player, { hidden: false, src: `/api/v1${path}/audio` });
    routeToSpeaker(this.#player);
    this.#player.focus();
    this.#player.play().then(() => heard ? undefined : this.#change('PATCH', path, { heard: true }), () => {}); // its error event tells
  }

  /** @param {string} path */
  #delete(path) {
    if (!confirm(t('records.confirm'))) return;
    this.#closePlayer();
    this.#change('DELETE', path);
  }

  /** @param {Parameters<typeof request>} change */
  async #change(...change) {
    const { ok } = await request(...change);
    if (ok) this.refresh();
    else setText(element('records-note'), t('records.unavailable'));
  }
}
