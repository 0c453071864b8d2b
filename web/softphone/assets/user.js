import { dialable, localName, usernameOf } from './address.js';
import { Calls } from './calls.js';
import { CallView } from './callview.js';
import { ColleagueList, readPresence } from './colleagues.js';
import { element, field, onSubmit, setText } from './dom.js';
import { Phone } from './phone.js';
import { forgetSignIn, onSignOut, signOutPhones, storeSignIn, storedSignIn } from './phonesignin.js';
import { preference, remember } from './preferences.js';
import { showProblem } from './problem.js';
import { Records } from './records.js';
import { mayRing, watchRinger } from './ringer.js';
import { closeSession, sessionCredentials, sessionOwner } from './session.js';

/** @import { Credentials } from './client.js' */

const historyDelay = 1000; // ms from the end of a call until the node has recorded it

/** UserPage is the page of a SIP user. */
export class UserPage {
  /** @type {Phone | undefined} */
  #phone;
  #calls = new Calls();
  #records = new Records((address, name) => this.#choose(address, name));
  #signedIn = false;
  #mailbox = ''; // its feature code
  #doNotDisturb = false;

  constructor() {
    onSubmit('sign-in', () => this.#phone || this.#signIn({ user: usernameOf(field('user').value), password: field('password').value }));
    onSubmit('dial', () => this.#dial(dialable(field('number').value)));
    element('mailbox').addEventListener('click', () => this.#dial(this.#mailbox, 'Voice mail'));
    element('sign-out').addEventListener('click', () => this.#phone && this.#signOut(this.#phone));
    onSignOut(user => user === this.#phone?.user && this.#phone.retire());
    field('call-waiting').checked = preference('call-waiting') !== 'off';
    element('call-waiting').addEventListener('change', () => remember('call-waiting', field('call-waiting').checked ? 'on' : 'off'));
    new CallView(this.#calls, address => this.#dial(address));
    this.#calls.addEventListener('change', () => this.#callsChanged());
    addEventListener('pagehide', () => this.#phone?.close());
    addEventListener('pageshow', ({ persisted }) => persisted && location.reload());
    addEventListener('hashchange', () => this.#prefill());
    watchRinger(() => this.#draw());
    this.#prefill();
    this.#resume();
    this.#draw();
  }

  /** #resume signs in as before, or else by the portal's session. */
  async #resume() {
    const stored = storedSignIn();
    if (stored) return this.#signIn(stored);
    if (!(await sessionOwner())?.user) return;
    const { credentials, problem } = await sessionCredentials();
    if (this.#phone) return;
    if (credentials) this.#signIn(credentials);
    else if (problem) showProblem(`Sign in with your SIP password for now: ${problem}.`);
  }

  /** #prefill takes the number of a link, /phone/#call=NUMBER. Only the user dials it. */
  #prefill() {
    const number = new URLSearchParams(location.hash.slice(1).replaceAll('+', '%2B')).get('call');
    if (number === null) return;
    field('number').value = number.replace(/^tel:/i, '');
    history.replaceState(null, '', location.pathname);
    element('number').focus();
  }

  /** @param {Phone} phone */
  async #signOut(phone) {
    phone.close();
    signOutPhones(phone.user);
    await this.#records.stop();
    const closed = await closeSession(phone.user);
    if (!closed) showProblem('The phone is off, but this browser may still be signed in. Reload later, and sign out again.');
  }

  /** @param {Credentials} credentials */
  #signIn(credentials) {
    const phone = this.#phone = new Phone(credentials, this.#calls), typed = credentials.password !== undefined;
    const colleagues = new ColleagueList(phone, {
      choose: ({ user, name }) => this.#choose(user, name),
      identify: ({ user, name, extension }) => setText(element('title'), [name || user, extension].filter(Boolean).join(' · ')),
    });
    /** @type {(() => void)[]} */
    const subscriptions = [];
    phone.addEventListener('change', () => {
      colleagues.stop();
      for (const unsubscribe of subscriptions.splice(0)) unsubscribe();
      this.#doNotDisturb = false;
      if (phone.state === 'closing' || phone.problem) forgetSignIn(phone.user);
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
      if (typed) storeSignIn(credentials, field('remember').checked);
      this.#records.start(credentials);
      this.#signedIn = true;
      field('password').value = '';
      setText(element('title'), localName(credentials.user));
      this.#draw();
      element('number').focus();
    });
    field('user').value = credentials.user;
    showProblem('');
    this.#draw();
  }

  /** @param {string} problem */
  #signedOut(problem) {
    this.#records.stop();
    this.#calls.outcome = '';
    this.#phone = undefined;
    if (this.#signedIn) field('number').value = '';
    this.#signedIn = false;
    element('mailbox').hidden = true;
    setText(element('title'), 'Phone');
    showProblem(problem);
    this.#draw();
    field('password').focus();
    field('password').select();
  }

  /**
   * @param {string} address
   * @param {string} [name]
   */
  #dial(address, name) {
    if (this.#phone?.state !== 'online') showProblem('The phone is not connected. Try again in a moment.');
    else if (!address) showProblem('Enter a name, an extension or a number.');
    else if (!this.#calls.hasRoom) showProblem('End one of your calls first.');
    else this.#phone.dial(address, name);
  }

  /**
   * #choose calls a colleague. During a call it prepares a transfer instead.
   * @param {string} user
   * @param {string} [name]
   */
  #choose(user, name) {
    if (!this.#calls.current) return this.#dial(user, name);
    if (element('transfer').hidden) element('show-transfer').click();
    field('transfer-to').value = user;
    element('transfer-to').focus();
  }

  #callsChanged() {
    this.#draw();
    if (this.#calls.current) return this.#records.pause();
    setTimeout(() => this.#records.refresh(), historyDelay);
    field('number').focus();
    field('number').select();
  }

  /** @param {string} summary a document of RFC 3842 */
  #showMailbox(summary) {
    const fresh = Number(/^Voice-Message: (\d+)/m.exec(summary)?.[1] ?? 0);
    this.#mailbox = decodeURIComponent(/^Message-Account: sip:([^@]+)/m.exec(summary)?.[1] ?? '');
    element('mailbox').hidden = !this.#mailbox;
    element('mailbox').classList.toggle('waiting', fresh > 0);
    setText(element('mailbox'), fresh ? `Voice mail: ${fresh} new` : 'Voice mail');
    this.#records.refresh();
  }

  #draw() {
    const signedIn = this.#signedIn;
    element('sign-in').hidden = signedIn;
    for (const id of ['account', 'lists', 'settings']) element(id).hidden = !signedIn;
    element('dialler').hidden = !signedIn || !this.#calls.hasRoom;
    setText(element('dial-now'), this.#calls.current ? 'Second call' : 'Call');
    setText(element('status'), this.#status());
  }

  #status() {
    const phone = this.#phone, number = field('number').value;
    if (!phone) return number ? `Sign in to call ${number}.` : 'Sign in to make and take calls.';
    if (phone.state === 'closing') return 'You have been signed out. You can finish your call.';
    if (phone.state !== 'online') return this.#signedIn ? 'The connection is lost. Reconnecting…' : 'Signing in…';
    if (this.#calls.current) return this.#calls.outcome;
    const state = this.#doNotDisturb ? 'Do not disturb is on: calls do not ring.' : 'Ready for calls.';
    return [this.#calls.outcome, state, !mayRing() && 'Click on this page to let it ring.'].filter(Boolean).join(' ');
  }
}
