import { Call, createAgent } from './call.js';
import { Client } from './client.js';
import { Connection } from './connection.js';
import { JsSIP, domain, uriOf } from './jssip.js';

/** @import { Credentials, Message } from './client.js' */

/**
 * Directory is the document of package colleagues.
 * @typedef {{ user: string, name?: string, extension?: string }} Colleague
 * @typedef {{ self: Colleague, colleagues: Colleague[], more?: boolean, turn?: RTCIceServer }} Directory
 */

// The registration outlasts a late refresh, because browsers run the timers of a hidden page only once a minute.
const registrationSeconds = 180;
const refreshInterval = 55000; // ms
const directoryType = 'application/conclave-colleagues+json';

/** @param {Message} response */
function explain(response) {
  if (response.status === 403) return 'Phones may not sign in from here. Ask your administrator for a call rule that admits browsers.';
  if (response.status !== 401) return 'The phone service cannot be reached. Check your connection, and try again.';
  if (!/MD5/i.test(response.headers('WWW-Authenticate').join())) return 'This page needs MD5 in the nodes’ setting “digest”.';
  return 'The user name or password is wrong. After several wrong attempts you have to wait some minutes.';
}

/** Phone is the phone of a SIP user. Its events are change, for its state, and call. */
export class Phone extends EventTarget {
  /** @type {'connecting' | 'online' | 'closed'} */
  state = 'connecting';
  /** Why the phone has closed by itself. */
  problem = '';
  /** @type {Call | undefined} the latest */
  call;
  #connection = new Connection();
  #credentials;
  #registration;
  #instance = JsSIP.Utils.newUUID();
  #timer = 0;
  /** @type {any} a JsSIP.UA, from the first registration on */
  #agent;
  /** @type {RTCIceServer[]} */
  #iceServers = [];

  /** @param {Credentials} credentials */
  constructor(credentials) {
    super();
    this.#credentials = credentials;
    this.client = new Client(this.#connection, credentials);
    this.#registration = this.client.dialog(credentials.user);
    const signingIn = credentials.password !== undefined;
    this.#connection.addEventListener('open', () => this.#register());
    this.#connection.addEventListener('close', () => {
      clearTimeout(this.#timer);
      if (signingIn && !this.#agent) this.close('The phone service cannot be reached. Check your connection, and try again.');
      else this.#enter('connecting');
    });
  }

  get inCall() { return this.call !== undefined && this.call.state !== 'ended'; }

  /**
   * @param {string} address
   * @param {string} name
   */
  dial(address, name = '') {
    const call = this.call = new Call(this.#connection, this.#iceServers);
    call.dial(this.#agent, address, name);
    this.dispatchEvent(new Event('call'));
  }

  /**
   * directory returns the colleagues that match a text, or nothing if the node cannot tell.
   * @param {string} search
   */
  async directory(search) {
    const { user } = this.#credentials;
    const response = await this.client.request('OPTIONS', uriOf(user), this.client.dialog(user),
      [`Accept: ${directoryType}`, `Conclave-Search: ${encodeURIComponent(search)}`]);
    if (response.status !== 200 || response.header('Content-Type') !== directoryType) return undefined;
    const directory = /** @type {Directory} */ (JSON.parse(response.body));
    this.#iceServers = directory.turn ? [directory.turn] : [];
    return directory;
  }

  /** @param {string} problem */
  close(problem = '') {
    if (this.state === 'closed') return;
    const registered = this.state === 'online';
    clearTimeout(this.#timer);
    this.call?.hangUp();
    this.problem = problem;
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
    const response = await this.#sendRegister(registrationSeconds);
    if (!this.#connection.isOpen) return;
    if (response.status === 401 || response.status === 403) return this.close(explain(response));
    if (response.status >= 300) return this.#connection.reconnect();
    this.#connection.confirm();
    if (!this.inCall) this.#connection.settle();
    this.#agent ??= this.#createAgent();
    this.#timer = setTimeout(() => this.#register(), refreshInterval);
    this.#enter('online');
  }

  #createAgent() {
    const { user, realm, ha1 } = this.#credentials;
    const agent = createAgent(this.#connection, { uri: uriOf(user), authorization_user: user, realm, ha1, contact_uri: this.client.contact });
    agent.on('newRTCSession', (/** @type {any} */ { originator, session }) => {
      if (originator !== 'remote') return;
      if (this.inCall) return session.terminate({ status_code: 486 });
      this.call = new Call(this.#connection, this.#iceServers);
      this.call.ring(session);
      this.dispatchEvent(new Event('call'));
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
