// The API's WebSocket for commands and events (docs/integrator/switchboard.md). It reconnects by itself, resumes the events at its cursor,
// and repeats the commands that have had no response.

import { token } from './api.js';
import { t } from './i18n.js';
import { refusalOf } from './problems.js';

const retryPause = 500, maxRetryPause = 5000; // ms
const connectTimeout = 5000; // ms until the first heartbeat
const commandTimeout = 20000; // ms; later, a repeated command would surprise the user

/**
 * @typedef {object} Command
 * @property {string} command
 * @property {Record<string, unknown>} [params]
 * @property {unknown} [body]
 * @property {string} [idempotencyKey]
 */

/** @typedef {{type: string, timestamp?: string, cursor: string, data?: any}} StreamMessage */

/** @typedef {{text: string, keyed: boolean, resolve: (body: any) => void, reject: (error: Error) => void}} Pending */

/** Returns a new idempotency key. crypto.randomUUID would need HTTPS. */
export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join('-');

export class Socket {
  /** Whether events are arriving. */
  live = false;
  /** Connection attempts that have failed since the last one that succeeded. */
  failures = 0;
  /** Why the node has refused the subscription, or empty. */
  refusal = '';

  /** @type {WebSocket | undefined} */
  #socket;
  /** @type {Map<string, Pending>} */
  #pending = new Map();
  #requests = 0;
  #cursor = '';
  #silence = connectTimeout;
  #timer = 0;
  #types;
  #onMessage;
  #onDown;

  /**
   * @param {string[]} types of events
   * @param {(message: StreamMessage) => void} onMessage gets the events, and the messages stream.*
   * @param {() => void} onDown is called when the connection is lost
   */
  constructor(types, onMessage, onDown) {
    this.#types = types;
    this.#onMessage = onMessage;
    this.#onDown = onDown;
    this.#connect();
  }

  /**
   * Resolves to the body of the response, or rejects with Refused. A command that changes a call needs an idempotency key.
   * @param {Command} command
   * @returns {Promise<any>}
   */
  send(command) {
    const requestId = String(++this.#requests), text = JSON.stringify({ requestId, ...command });
    let timer = 0;
    return new Promise((resolve, reject) => {
      this.#pending.set(requestId, { text, keyed: Boolean(command.idempotencyKey), resolve, reject });
      timer = setTimeout(() => reject(new Error(t('No node has responded. Check whether the command took effect.'))), commandTimeout);
      this.#transmit(requestId);
    }).finally(() => {
      clearTimeout(timer);
      this.#pending.delete(requestId);
    });
  }

  close() {
    this.#disconnect();
    for (const { reject } of this.#pending.values()) reject(new Error(t('The switchboard was closed before the node responded.')));
  }

  #connect() {
    const address = `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}/api/v1/socket`;
    const socket = this.#socket = new WebSocket(address, token.get() ? ['conclave.v1', 'bearer.' + token.get()] : []);
    socket.onopen = () => {
      socket.send(JSON.stringify({ requestId: 'subscribe', command: 'subscribe', params: { type: this.#types, cursor: this.#cursor } }));
      for (const requestId of this.#pending.keys()) this.#transmit(requestId);
    };
    socket.onmessage = ({ data }) => this.#receive(JSON.parse(data));
    socket.onclose = () => this.#reconnect();
    this.#after(connectTimeout, () => this.#reconnect());
  }

  #disconnect() {
    clearTimeout(this.#timer);
    if (this.#socket) Object.assign(this.#socket, { onopen: null, onmessage: null, onclose: null }).close();
    this.#socket = undefined;
    this.live = false;
  }

  #reconnect() {
    this.#disconnect();
    const pause = Math.min(retryPause * 2 ** this.failures++, maxRetryPause);
    this.#after(pause * (1 + Math.random()) / 2, () => this.#connect()); // a failed node's clients must not all return at once
    this.#onDown();
  }

  /**
   * @param {number} ms
   * @param {() => void} action
   */
  #after(ms, action) {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(action, ms);
  }

  /** @param {string} requestId */
  #transmit(requestId) {
    const pending = this.#pending.get(requestId);
    if (pending && this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(pending.text);
  }

  /** @param {any} message */
  #receive(message) {
    if (message.type === 'heartbeat') this.#silence = 2000 * message.intervalSeconds;
    this.#after(this.#silence, () => this.#reconnect());
    if (message.type === 'response') this.#settle(message);
    if (!message.cursor) return;
    this.#cursor = message.cursor;
    this.live = true;
    this.failures = 0;
    this.refusal = '';
    this.#onMessage(message);
  }

  /** @param {{requestId: string, status: number, body?: any}} response */
  #settle({ requestId, status, body }) {
    if (status < 400) return this.#pending.get(requestId)?.resolve(body);
    if (requestId === 'subscribe') {
      this.refusal = body.detail;
      return this.#reconnect();
    }
    const pending = this.#pending.get(requestId);
    if (status === 503 && pending?.keyed) setTimeout(() => this.#transmit(requestId), retryPause); // the call may be failing over
    else pending?.reject(refusalOf(status, body));
  }
}
