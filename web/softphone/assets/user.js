import { localName, usernameOf } from './address.js';
import { Calls } from './calls.js';
import { CallView } from './callview.js';
import { ColleagueList, readPresence } from './colleagues.js';
import { DestinationField } from './destination.js';
import { element, field, onSubmit, setText } from './dom.js';
import { t } from './i18n.js';
import { offerInstallation } from './install.js';
import { connectDialPad } from './keypad.js';
import { Notifier } from './notifier.js';
import { Phone } from './phone.js';
import { forgetSignIn, onSignOut, signOutPhones, storeSignIn, storedSignIn } from './phonesignin.js';
import { preference, remember } from './preferences.js';
import { showProblem } from './problem.js';
import { Records } from './records.js';
import { mayRing, watchRinger } from './ringer.js';
import { closeSession, sessionCredentials, sessionOwner } from './session.js';

/** @import { Credentials } from './client.js' */
/** @import { Destination } from './destination.js' */

const historyDelay = 1000; // ms from the end of a call until the node has recorded it

/** selectNumber lets the next key begin a new number. On a touch screen, the focus would open a keyboard over the dial pad. */
function selectNumber() {
  const number = field('number');
  if (!matchMedia('(pointer: coarse)').matches) number.focus();
  number.setSelectionRange(0, number.value.length);
}

/** UserPage is the page of a SIP user. */
export class UserPage {
  /** @type {Phone | undefined} */
  #phone;
  #calls = new Calls();
  #records = new Records(destination => this.#choose(destination), user => this.#phone?.directory.shorten(user) ?? user);
  #number = new DestinationField('number', () => this.#phone?.directory, () => this.#dialTyped());
  #transferTo = new DestinationField('transfer-to', () => this.#phone?.directory);
  /** @type {ColleagueList | undefined} */
  #colleagues;
  #title = '';
  #signedIn = false;
  #mailbox = ''; // its feature code
  #newMessages = 0;
  #doNotDisturb = false;

  constructor() {
    onSubmit('sign-in', () => this.#phone || this.#signIn({ user: usernameOf(field('user').value), password: field('password').value }));
    onSubmit('dial', () => this.#dialTyped());
    onSubmit('transfer', ({ submitter }) => this.#transfer(submitter === element('consult')));
    element('mailbox').addEventListener('click', () => this.#dial({ address: this.#mailbox, name: t('dial.mailbox') }));
    element('sign-out').addEventListener('click', () => this.#phone && this.#signOut(this.#phone));
    onSignOut(user => user === this.#phone?.user && this.#phone.retire());
    field('call-waiting').checked = preference('call-waiting') !== 'off';
    element('call-waiting').addEventListener('change', () => remember('call-waiting', field('call-waiting').checked ? 'on' : 'off'));
    new CallView(this.#calls, () => t('page.title'));
    new Notifier(this.#calls);
    connectDialPad();
    offerInstallation();
    addEventListener('languagechange', () => this.#translate());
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
    else if (problem) showProblem(t('signin.use-password', { problem }));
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
    if (!closed) showProblem(t('signin.still'));
  }

  /** @param {Credentials} credentials */
  #signIn(credentials) {
    const phone = this.#phone = new Phone(credentials, this.#calls), typed = credentials.password !== undefined;
    const colleagues = this.#colleagues = new ColleagueList(phone, {
      choose: entry => this.#choose(entry),
      identify: ({ name, extension }) => {
        this.#title = [name, extension].filter(Boolean).join(' · ');
        this.#draw();
      },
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
          this.#doNotDisturb = readPresence(pidf).note.includes('Do not disturb');
          this.#draw();
        }));
      if (this.#signedIn) return this.#draw();
      if (typed) storeSignIn(credentials, field('remember').checked);
      this.#records.start(credentials);
      this.#signedIn = true;
      field('password').value = '';
      this.#title = localName(credentials.user);
      this.#draw();
      selectNumber();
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
    if (this.#signedIn) this.#number.fill({ address: '' });
    this.#signedIn = false;
    element('mailbox').hidden = true;
    showProblem(problem);
    this.#draw();
    field('password').focus();
    field('password').select();
  }

  #translate() {
    this.#colleagues?.stop();
    this.#colleagues?.start();
    this.#records.refresh();
    this.#draw();
  }

  async #dialTyped() {
    const destination = await this.#number.read();
    if (destination) this.#dial(destination);
  }

  /** @param {boolean} attended */
  async #transfer(attended) {
    const call = this.#calls.current, destination = await this.#transferTo.read();
    if (!destination?.address || call !== this.#calls.current) return;
    if (attended) this.#dial(destination);
    else call?.transfer(destination);
  }

  /** @param {Destination} destination */
  #dial({ address, name }) {
    if (this.#phone?.state !== 'online') showProblem(t('dial.offline'));
    else if (!address) showProblem(t('dial.empty'));
    else if (!this.#calls.hasRoom) showProblem(t('dial.full'));
    else this.#phone.dial(address, name);
  }

  /**
   * #choose calls an entry of a list. During a call it prepares a transfer instead.
   * @param {Destination} destination
   */
  #choose(destination) {
    if (!this.#calls.current) return this.#dial(destination);
    if (element('transfer').hidden) element('show-transfer').click();
    this.#transferTo.fill(destination);
    element('transfer-to').focus();
  }

  #callsChanged() {
    this.#draw();
    if (this.#calls.current) return this.#records.pause();
    setTimeout(() => this.#records.refresh(), historyDelay);
    selectNumber();
  }

  /** @param {string} summary a document of RFC 3842 */
  #showMailbox(summary) {
    this.#newMessages = Number(/^Voice-Message: (\d+)/m.exec(summary)?.[1] ?? 0);
    this.#mailbox = decodeURIComponent(/^Message-Account: sip:([^@]+)/m.exec(summary)?.[1] ?? '');
    element('mailbox').hidden = !this.#mailbox;
    element('mailbox').classList.toggle('waiting', this.#newMessages > 0);
    this.#draw();
    this.#records.refresh();
  }

  #draw() {
    const signedIn = this.#signedIn;
    document.body.classList.toggle('signed-in', signedIn);
    setText(element('title'), signedIn ? this.#title : t('page.title'));
    setText(element('mailbox'), this.#newMessages ? t('dial.mailbox-new', { count: this.#newMessages }) : t('dial.mailbox'));
    element('idle').hidden = Boolean(this.#calls.current);
    element('sign-in').hidden = signedIn;
    for (const id of ['account', 'lists', 'settings']) element(id).hidden = !signedIn;
    element('dialler').hidden = !signedIn || !this.#calls.hasRoom;
    setText(element('dial-now'), this.#calls.current ? t('dial.second') : t('dial.call'));
    setText(element('status'), this.#status());
  }

  #status() {
    const phone = this.#phone, number = field('number').value;
    if (!phone) return number ? t('status.sign-in-for', { number }) : t('status.sign-in');
    if (phone.state === 'closing') return t('status.closing');
    if (phone.state !== 'online') return this.#signedIn ? t('status.lost') : t('status.signing-in');
    if (this.#calls.current) return this.#calls.outcome;
    const state = this.#doNotDisturb ? t('status.do-not-disturb') : t('status.ready');
    return [this.#calls.outcome, state, !mayRing() && t('status.click')].filter(Boolean).join(' ');
  }
}
