import { Servers } from './servers.js';
import { Socket, ownServer } from './socket.js';

const times = { open: 5000, ping: 5000, pong: 5000 }; // ms
const firstRetry = 300;
const longestRetry = 5000;

/** @type {string[]} */
const standby = [];
fetch('standby.json').then(response => response.json()).then(urls => standby.push(...urls), () => {}); // 0.1.0 has no such file

/** Connection replaces a lost Socket, and passes its events on. The home site is the one that has our calls. */
export class Connection extends EventTarget {
  #servers = new Servers([ownServer]);
  #socket = this.#connect();
  #timer = 0;
  #retry = firstRetry;
  #failures = 0;
  /** @type {Socket | undefined} to the home site, while we are at another */
  #probe;
  #probeTimer = 0;

  get isOpen() { return this.#socket.isOpen; }
  get urls() { return [ownServer, ...standby]; }
  get #home() { return this.#servers.saved[0]; }

  /** @param {string} message is dropped if the connection is down */
  send(message) { this.#socket.send(message); }

  /** reconnect gives the socket up, and opens another after a pause: at the home site first, and then at each site in turn. */
  reconnect() {
    this.close();
    if (this.#failures++ === 0) this.#servers.found(this.#home, standby);
    this.#timer = setTimeout(() => { this.#socket = this.#connect(this.#retry); }, this.#retry * (1 + Math.random()));
    if (this.#failures % this.#servers.saved.length === 0) this.#retry = Math.min(2 * this.#retry, longestRetry);
    this.dispatchEvent(new Event('close'));
  }

  /** confirm reports that the node serves us, so that the next pause is short again. */
  confirm() {
    this.#retry = firstRetry;
    this.#failures = 0;
  }

  /** settle makes the current site the home site: it has our call, or there is none. */
  settle() {
    if (!this.isOpen) return;
    this.#servers.found(this.#socket.url, standby);
    this.confirm();
    this.#stopProbe();
  }

  close() {
    clearTimeout(this.#timer);
    this.#stopProbe();
    this.#socket.close();
  }

  /** @param {number} extraTime grows with each failure, for a slow network */
  #connect(extraTime = 0) {
    const socket = new Socket(this.#servers.next(), { ...times, open: times.open + extraTime });
    socket.addEventListener('close', () => this.reconnect());
    socket.addEventListener('open', () => {
      if (socket.url !== this.#home) this.#probeHome();
      this.dispatchEvent(new Event('open'));
    });
    socket.addEventListener('message', event =>
      this.dispatchEvent(new MessageEvent('message', { data: /** @type {MessageEvent} */ (event).data })));
    return socket;
  }

  /** #probeHome goes back to the home site when that answers, because a site that lives keeps its calls. */
  #probeHome() {
    this.#stopProbe();
    this.#probeTimer = setTimeout(() => this.#probeHome(), times.open);
    this.#probe = new Socket(this.#home, times);
    this.#probe.addEventListener('open', () => {
      this.confirm();
      this.reconnect();
    });
  }

  #stopProbe() {
    clearTimeout(this.#probeTimer);
    this.#probe?.close();
    this.#probe = undefined;
  }
}
