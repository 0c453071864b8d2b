import { domain, localName, uriOf } from './address.js';
import { Call } from './call.js';
import { Client } from './client.js';
import { Connection } from './connection.js';
import { Directory } from './directory.js';
import { forgetEmergencies, locationHeaders, offerLocations, showNotice } from './emergency.js';
import { t } from './i18n.js';
import { preference } from './preferences.js';
import { sessionCredentials } from './session.js';
import { JsSIP, createAgent } from './sip.js';

/** @import { Calls } from './calls.js' */
/** @import { Credentials, Message } from './client.js' */
/** @import { Listing } from './directory.js' */
/** @import { Grant } from './turn.js' */

// The registration outlasts a late refresh, because browsers run the timers of a hidden page only once a minute.
const registrationSeconds = 180;
const refreshInterval = 55000; // ms
const refusedInterval = 5000;
const directoryType = 'application/conclave-colleagues+json';

/** @param {Message} response */
const offersMD5 = response => /MD5/i.test(response.headers('WWW-Authenticate').join());

/** @param {Message} response */
function explain(response) {
  if (response.status === 403) return t('signin.not-here');
  if (response.status !== 401) return t('status.unreachable');
  if (!offersMD5(response)) return t('signin.md5');
  return t('signin.wrong');
}

/** Phone is the phone of a SIP user. Its event is change. */
export class Phone extends EventTarget {
  /** @type {'connecting' | 'online' | 'closing' | 'closed'} closing: it has lost its access, and only finishes its calls */
  state = 'connecting';
  /** Why the phone has closed by itself. */
  problem = '';
  directory = new Directory(search => this.#queryDirectory(search));
  #calls;
  #connection = new Connection();
  #credentials;
  #registration;
  #instance = JsSIP.Utils.newUUID();
  #timer = 0;
  /** @type {any} a JsSIP.UA, from the first registration on */
  #agent;
  /** @type {Grant} */
  #grant = {};

  /**
   * @param {Credentials} credentials
   * @param {Calls} calls
   */
  constructor(credentials, calls) {
    super();
    this.#calls = calls;
    this.#credentials = credentials;
    this.client = new Client(this.#connection, credentials);
    this.#registration = this.client.dialog(credentials.user);
    const signingIn = credentials.password !== undefined;
    this.#connection.addEventListener('open', () => this.#register());
    this.#connection.addEventListener('close', () => {
      clearTimeout(this.#timer);
      if (signingIn && !this.#agent) this.close(t('status.unreachable'));
      else if (!this.#ended) this.#enter('connecting');
    });
  }

  get user() { return this.#credentials.user; }
  get #ended() { return this.state === 'closing' || this.state === 'closed'; }

  /**
   * @param {string} address
   * @param {string} name
   */
  dial(address, name = '') {
    const call = this.#createCall();
    this.#calls.add(call);
    call.dial(this.#agent, address, name, locationHeaders());
    if (this.#credentials.login) this.#renew(); // so that a refused call is explained
  }

  /** #createCall returns a call whose party is looked up in the directory, also after a transfer has changed it. */
  #createCall() {
    const call = new Call(this.#connection, this.#grant);
    let labelled = '';
    call.addEventListener('change', async () => {
      const { address } = call.peer, dialled = call.state === 'calling', short = this.directory.shorten(address);
      if (!address || address === labelled) return;
      labelled = address;
      if (short !== address) call.setLabel({ address, name: short, detail: '' });
      const entry = await this.directory.identify(address, dialled);
      if (entry) call.setLabel({ ...entry, address });
    });
    return call;
  }

  /** @param {string} search */
  async #queryDirectory(search) {
    const { user } = this.#credentials;
    const response = await this.client.request('OPTIONS', uriOf(user), this.client.dialog(user),
      [`Accept: ${directoryType}`, `Conclave-Search: ${encodeURIComponent(search)}`]);
    if (response.status !== 200 || response.header('Content-Type') !== directoryType) return undefined;
    const listing = /** @type {Listing} */ (JSON.parse(response.body));
    this.#grant = listing;
    if (!search) offerLocations(listing.locations);
    return listing;
  }

  /** retire closes the phone after its calls, which a session that runs out must not cut. */
  retire(problem = t('signin.ended')) {
    if (this.#ended) return;
    const calls = this.#calls;
    clearTimeout(this.#timer);
    this.#sendRegister(0);
    for (const call of [calls.other, calls.current]) if (call?.state === 'ringing') call.hangUp();
    if (!calls.current) return this.close(problem);
    this.#enter('closing');
    const finish = () => {
      if (calls.current) return;
      calls.removeEventListener('change', finish);
      queueMicrotask(() => this.close(problem)); // after the BYE
    };
    calls.addEventListener('change', finish);
  }

  /** @param {string} problem */
  close(problem = '') {
    if (this.state === 'closed') return;
    const registered = this.state === 'online';
    clearTimeout(this.#timer);
    this.#calls.hangUp();
    this.problem = problem;
    forgetEmergencies();
    this.#enter('closed');
    if (registered && !problem) this.#sendRegister(0); // without waiting, because the page may be closing
    this.#connection.close();
  }

  /** @param {number} seconds */
  #sendRegister(seconds) {
    const contact = `Contact: <${this.client.contact}>;reg-id=1;+sip.instance="<urn:uuid:${this.#instance}>"`;
    return this.client.request('REGISTER', `sip:${domain}`, this.#registration, [contact, 'Supported: outbound', `Expires: ${seconds}`]);
  }

  async #register() {
    if (this.#ended) return;
    const { login } = this.#credentials;
    if (login) this.#renew(); // without waiting: at a standby site, the page's own may not respond
    const response = await this.#sendRegister(registrationSeconds);
    if (!this.#connection.isOpen || this.#ended) return;
    if (response.status === 401 && login && offersMD5(response)) { // #renew finds out whether that is final
      this.#timer = setTimeout(() => this.#register(), refusedInterval);
      return this.#enter('connecting');
    }
    this.client.refused = response.status === 401 || response.status === 403;
    if (this.client.refused) return this.retire(explain(response));
    if (response.status >= 300) return this.#connection.reconnect();
    this.#connection.confirm();
    if (!this.#calls.current) this.#connection.settle();
    this.#agent ??= this.#createAgent();
    this.#timer = setTimeout(() => this.#register(), refreshInterval);
    this.#enter('online');
  }

  /** #renew replaces the credentials of a session. They stay as they are while the API cannot tell. */
  async #renew() {
    const { credentials, ended } = await sessionCredentials();
    if (ended || credentials && credentials.user !== this.user) return this.retire();
    const { login, ha1 } = Object.assign(this.#credentials, credentials);
    this.#agent?.set('authorization_user', login);
    this.#agent?.set('ha1', ha1);
  }

  #createAgent() {
    const { user, login = localName(user), realm, ha1 } = this.#credentials, calls = this.#calls;
    const agent = createAgent(this.#connection, { uri: uriOf(user), realm, ha1, contact_uri: this.client.contact, no_answer_timeout: 600,
      user_agent: 'Conclave softphone', extra_headers: ['Allow-Events: talk'] });
    agent.set('authorization_user', login);
    agent.on('newMessage', showNotice);
    agent.on('newRTCSession', (/** @type {any} */ { originator, session, request }) => {
      if (originator !== 'remote') return;
      if (this.#ended) return session.terminate({ status_code: 480 });
      if (!calls.hasRoom || calls.current && preference('call-waiting') === 'off') return session.terminate({ status_code: 486 });
      const call = this.#createCall();
      call.ring(session, request);
      calls.add(call);
    });
    return agent;
  }

  /** @param {Phone['state']} state */
  #enter(state) {
    if (this.state === state) return;
    this.state = state;
    this.dispatchEvent(new Event('change'));
  }
}
