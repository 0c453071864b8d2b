import { CallView } from './callview.js';
import { ColleagueList, readPresence } from './colleagues.js';
import { element, input, onSubmit, setText, showProblem } from './dom.js';
import { dialable } from './jssip.js';
import { Phone } from './phone.js';
import { mayRing } from './ringer.js';

/** @import { Credentials } from './client.js' */

/** The key of the credentials, without the password: in sessionStorage, or in localStorage for a user who stays signed in. */
const storageKey = 'conclave-phone';

/**
 * @template T
 * @param {() => T} access
 */
function withStorage(access) {
  try {
    return access();
  } catch {
    return undefined; // the browser blocks it, so the user signs in each time
  }
}

/** UserPage is the page of a SIP user. */
export class UserPage {
  /** @type {Phone | undefined} */
  #phone;
  #callView = new CallView();
  #signedIn = false;
  #mailbox = ''; // its feature code
  #doNotDisturb = false;

  constructor() {
    onSubmit('sign-in', () => this.#phone || this.#signIn({ user: input('user').value.trim(), password: input('password').value }));
    onSubmit('dial', () => this.#dial(dialable(input('number').value)));
    element('mailbox').addEventListener('click', () => this.#dial(this.#mailbox, 'Voice mail'));
    element('sign-out').addEventListener('click', () => {
      this.#forget();
      this.#phone?.close();
    });
    addEventListener('pagehide', () => this.#phone?.close());
    addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
    addEventListener('hashchange', () => this.#prefill());
    for (const type of ['click', 'keyup']) addEventListener(type, () => this.#draw());
    this.#prefill();
    const stored = withStorage(() => JSON.parse(sessionStorage.getItem(storageKey) ?? localStorage.getItem(storageKey) ?? ''));
    if (stored) this.#signIn(stored);
    this.#draw();
  }

  /** #prefill takes the number of a link, /phone/#call=NUMBER. Only the user dials it. */
  #prefill() {
    const number = new URLSearchParams(location.hash.slice(1).replaceAll('+', '%2B')).get('call');
    if (number === null) return;
    input('number').value = number.replace(/^tel:/i, '');
    history.replaceState(null, '', location.pathname);
    element('number').focus();
  }

  #forget() { withStorage(() => [sessionStorage, localStorage].forEach(storage => storage.removeItem(storageKey))); }

  /** @param {Credentials} credentials */
  #signIn(credentials) {
    const phone = this.#phone = new Phone(credentials), typed = credentials.password !== undefined;
    const colleagues = new ColleagueList(phone, {
      choose: ({ user, name }) => this.#choose(user, name),
      identify: ({ user, name, extension }) => setText(element('title'), [name || user, extension].filter(Boolean).join(' · ')),
    });
    /** @type {(() => void)[]} */
    const subscriptions = [];
    phone.addEventListener('call', () => this.#showCall(phone));
    phone.addEventListener('change', () => {
      colleagues.stop();
      for (const unsubscribe of subscriptions.splice(0)) unsubscribe();
      this.#doNotDisturb = false;
      if (phone.state === 'closed') return this.#signedOut(phone.problem);
      if (phone.state !== 'online') return this.#draw();
      colleagues.start();
      subscriptions.push(
        phone.client.subscribe('message-summary', credentials.user, summary => this.#showMailbox(summary)),
        phone.client.subscribe('presence', credentials.user, pidf => {
          this.#doNotDisturb = readPresence(pidf).text.includes('Do not disturb');
          this.#draw();
        }));
      if (this.#signedIn) return this.#draw();
      if (typed) withStorage(() => (input('remember').checked ? localStorage : sessionStorage).setItem(storageKey, JSON.stringify(credentials)));
      this.#signedIn = true;
      input('password').value = '';
      setText(element('title'), credentials.user);
      this.#draw();
      element('number').focus();
    });
    input('user').value = credentials.user;
    showProblem('');
    this.#draw();
  }

  /** @param {string} problem */
  #signedOut(problem) {
    if (problem) this.#forget();
    this.#phone = undefined;
    if (this.#signedIn) input('number').value = '';
    this.#signedIn = false;
    element('mailbox').hidden = true;
    setText(element('title'), 'Phone');
    showProblem(problem);
    this.#draw();
    input('password').focus();
    input('password').select();
  }

  /**
   * @param {string} address
   * @param {string} [name]
   */
  #dial(address, name) {
    if (this.#phone?.state !== 'online') showProblem('The phone is not connected. Try again in a moment.');
    else if (!address) showProblem('Enter a name, an extension or a number.');
    else this.#phone.dial(address, name);
  }

  /**
   * #choose calls a colleague. During a call it prepares a transfer instead.
   * @param {string} user
   * @param {string} [name]
   */
  #choose(user, name) {
    if (!this.#phone?.inCall) return this.#dial(user, name);
    if (element('transfer').hidden) element('show-transfer').click();
    input('transfer-to').value = user;
    element('transfer-to').focus();
  }

  /** @param {Phone} phone */
  #showCall({ call }) {
    if (!call) return;
    this.#callView.show(call);
    call.addEventListener('change', () => {
      this.#draw();
      if (call.state !== 'ended') return;
      input('number').focus();
      input('number').select();
    });
    this.#draw();
  }

  /** @param {string} summary a document of RFC 3842 */
  #showMailbox(summary) {
    const fresh = Number(/^Voice-Message: (\d+)/m.exec(summary)?.[1] ?? 0);
    this.#mailbox = decodeURIComponent(/^Message-Account: sip:([^@]+)/m.exec(summary)?.[1] ?? '');
    element('mailbox').hidden = !this.#mailbox;
    element('mailbox').classList.toggle('waiting', fresh > 0);
    setText(element('mailbox'), fresh ? `Voice mail: ${fresh} new` : 'Voice mail');
  }

  #draw() {
    const phone = this.#phone, signedIn = this.#signedIn;
    element('sign-in').hidden = signedIn;
    element('sign-out').hidden = element('colleagues').hidden = !signedIn;
    element('dialler').hidden = !signedIn || Boolean(phone?.inCall);
    setText(element('status'), this.#status());
  }

  #status() {
    const phone = this.#phone, number = input('number').value;
    if (!phone) return number ? `Sign in to call ${number}.` : 'Sign in to make and take calls.';
    if (phone.state !== 'online') return this.#signedIn ? 'The connection is lost. Reconnecting…' : 'Signing in…';
    if (phone.inCall) return '';
    const state = this.#doNotDisturb ? 'Do not disturb is on: calls do not ring.' : 'Ready for calls.';
    return [phone.call?.outcome, state, !mayRing() && 'Click on this page to let it ring.'].filter(Boolean).join(' ');
  }
}
