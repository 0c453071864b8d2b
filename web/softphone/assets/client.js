import { localName, uriOf } from './address.js';
import { JsSIP, viaTransport } from './sip.js';

/** @import { Connection } from './connection.js' */

/**
 * Credentials have the password until the first challenge has named the realm, and then only its hash.
 * Those of a session have a login, which is the user name for digests.
 * @typedef {{ user: string, login?: string, password?: string, realm?: string, ha1?: string }} Credentials
 */

/**
 * Dialog has what the requests of one Call-ID share.
 * @typedef {{ id: string, tag: string, cseq: number, to: string, onNotify?: (notify: Message) => void }} Dialog
 */

const requestTimeout = 32000; // ms; RFC 3261 timer F
const nonceLifetime = 180000; // less than a node allows, so that a closing page can unregister without a challenge
const subscriptionSeconds = 600;
const resubscribeAfter = 30000;

/** @param {string} text */
const md5 = text => /** @type {string} */ (JsSIP.Utils.calculateMD5(text));
const token = () => /** @type {string} */ (JsSIP.Utils.createRandomToken(20));

/** Message is a SIP message from a node, which uses neither compact header names nor folded lines. */
export class Message {
  /** @param {string} text */
  constructor(text) {
    const end = text.indexOf('\r\n\r\n');
    const [first, ...lines] = text.slice(0, end).split('\r\n');
    this.first = first;
    this.lines = lines;
    this.body = text.slice(end + 4);
    /** 0 for a request */
    this.status = Number(/^SIP\/2\.0 (\d+)/.exec(this.first)?.[1] ?? 0);
  }

  /** @param {string} name */
  headers(name) {
    const prefix = `${name.toLowerCase()}:`;
    return this.lines.filter(line => line.toLowerCase().startsWith(prefix)).map(line => line.slice(prefix.length).trim());
  }

  /** @param {string} name */
  header(name) { return this.headers(name)[0] ?? ''; }
}

const unreachable = new Message('SIP/2.0 408 Request Timeout\r\n\r\n');

/** Client sends a user's requests outside calls, and answers their digest challenges (RFC 3261 section 22). */
export class Client {
  /** Ours in all requests. Nodes answer by the WebSocket, whatever it says. */
  contact = `sip:${token()}@${token()}.invalid;transport=ws`;
  /** Set when the password has been refused. Further requests would lock the user out. */
  refused = false;
  #connection;
  #credentials;
  #prefix = token(); // of our Call-IDs, which tells them from those of JsSIP
  /** @type {Map<string, (response: Message) => void>} by branch */
  #pending = new Map();
  /** @type {Map<string, Dialog>} */
  #subscriptions = new Map();
  /** @type {{ nonce: string, count: number, at: number } | undefined} */
  #challenge;

  /**
   * @param {Connection} connection
   * @param {Credentials} credentials
   */
  constructor(connection, credentials) {
    this.#connection = connection;
    this.#credentials = credentials;
    connection.addEventListener('message', event => this.#receive(/** @type {MessageEvent} */ (event)));
    connection.addEventListener('close', () => {
      this.#challenge = undefined;
      for (const finish of this.#pending.values()) finish(unreachable);
    });
  }

  /**
   * @param {string} user
   * @returns {Dialog}
   */
  dialog(user) { return { id: this.#prefix + token(), tag: token(), cseq: 0, to: `<${uriOf(user)}>` }; }

  /**
   * request returns the final response, or a 408 if there is none. A 401 means that the password is wrong.
   * @param {string} method
   * @param {string} uri
   * @param {Dialog} dialog
   * @param {string[]} headers
   */
  async request(method, uri, dialog, headers) {
    for (let attempt = 1; ; attempt++) {
      const authorization = this.#authorize(method, uri);
      const response = await this.#exchange(method, uri, dialog, [...headers, ...authorization]);
      const challenge = response.headers('WWW-Authenticate').find(value => /algorithm="?MD5\b/i.test(value));
      if (response.status !== 401 || !challenge || authorization.length && !/stale="?true/i.test(challenge)) return response;
      if (attempt === 3) return unreachable;
      this.#accept(challenge);
    }
  }

  /**
   * subscribe keeps a subscription (RFC 6665) up until the function that it returns is called.
   * @param {string} event
   * @param {string} user
   * @param {(document: string) => void} onState
   */
  subscribe(event, user, onState) {
    let dialog = this.dialog(user), timer = 0, ended = false;
    /** @param {number} seconds */
    const send = seconds => this.request('SUBSCRIBE', uriOf(user), dialog,
      [`Event: ${event}`, `Expires: ${seconds}`, `Contact: <${this.contact}>`]);
    /** @param {number} pause */
    const restart = pause => {
      this.#subscriptions.delete(dialog.id);
      clearTimeout(timer);
      dialog = this.dialog(user);
      timer = setTimeout(refresh, pause * (1 + Math.random()));
    };
    const refresh = async () => {
      const current = dialog;
      current.onNotify = notify => {
        if (notify.header('Subscription-State').startsWith('terminated')) restart(1000);
        else onState(notify.body);
      };
      this.#subscriptions.set(current.id, current);
      const response = await send(subscriptionSeconds);
      if (ended || current !== dialog) return;
      if (response.status >= 300) return restart(response.status === 481 ? 0 : resubscribeAfter);
      current.to = response.header('To');
      timer = setTimeout(refresh, subscriptionSeconds * 1000 / 2);
    };
    refresh();
    return () => {
      ended = true;
      clearTimeout(timer);
      this.#subscriptions.delete(dialog.id);
      if (dialog.to.includes(';tag=')) send(0); // otherwise our 481 to its first NOTIFY ends it
    };
  }

  /** @param {string} challenge */
  #accept(challenge) {
    const credentials = this.#credentials;
    if (credentials.password !== undefined) {
      credentials.realm = /realm="([^"]*)"/.exec(challenge)?.[1];
      credentials.ha1 = md5(`${localName(credentials.user)}:${credentials.realm}:${credentials.password}`);
      delete credentials.password;
    }
    this.#challenge = { nonce: /nonce="([^"]*)"/.exec(challenge)?.[1] ?? '', count: 0, at: Date.now() };
  }

  /**
   * #authorize returns the Authorization header, unless we need a new challenge.
   * @param {string} method
   * @param {string} uri
   */
  #authorize(method, uri) {
    const challenge = this.#challenge, { user, login = localName(user), realm, ha1 } = this.#credentials;
    if (!challenge || Date.now() - challenge.at > nonceLifetime) return [];
    const count = (++challenge.count).toString(16).padStart(8, '0'), cnonce = token();
    const response = md5([ha1, challenge.nonce, count, cnonce, 'auth', md5(`${method}:${uri}`)].join(':'));
    return [`Authorization: Digest username="${login.replace(/["\\]/g, '\\$&')}", realm="${realm}", nonce="${challenge.nonce}", ` +
      `uri="${uri}", response="${response}", algorithm=MD5, cnonce="${cnonce}", qop=auth, nc=${count}`];
  }

  /**
   * @param {string} method
   * @param {string} uri
   * @param {Dialog} dialog
   * @param {string[]} headers
   * @returns {Promise<Message>}
   */
  #exchange(method, uri, dialog, headers) {
    if (!this.#connection.isOpen || this.refused) return Promise.resolve(unreachable);
    const branch = `z9hG4bK${token()}`;
    this.#send(`${method} ${uri} SIP/2.0`, [
      `Via: SIP/2.0/${viaTransport} ${this.#prefix}.invalid;branch=${branch}`, 'Max-Forwards: 70',
      `From: <${uriOf(this.#credentials.user)}>;tag=${dialog.tag}`, `To: ${dialog.to}`, `Call-ID: ${dialog.id}`,
      `CSeq: ${++dialog.cseq} ${method}`, 'User-Agent: Conclave softphone', ...headers,
    ]);
    return new Promise(resolve => {
      /** @param {Message} response */
      const finish = response => {
        clearTimeout(timer);
        this.#pending.delete(branch);
        resolve(response);
      };
      const timer = setTimeout(finish, requestTimeout, unreachable);
      this.#pending.set(branch, finish);
    });
  }

  /**
   * @param {string} first
   * @param {string[]} headers
   */
  #send(first, headers) { this.#connection.send([first, ...headers, 'Content-Length: 0', '', ''].join('\r\n')); }

  /** @param {MessageEvent} event is not passed on to JsSIP if it is ours */
  #receive(event) {
    const message = new Message(event.data), id = message.header('Call-ID');
    if (!id.startsWith(this.#prefix)) return;
    event.stopImmediatePropagation();
    if (message.status >= 200) this.#pending.get(/branch=(\w+)/.exec(message.header('Via'))?.[1] ?? '')?.(message);
    if (!message.first.startsWith('NOTIFY ')) return;
    const dialog = this.#subscriptions.get(id);
    this.#send(`SIP/2.0 ${dialog ? '200 OK' : '481 Subscription Does Not Exist'}`,
      message.lines.filter(line => /^(via|from|to|call-id|cseq):/i.test(line)));
    dialog?.onNotify?.(message);
  }
}
