const pingInterval = 5000; // ms
const replyTimeout = 5000; // for a pong, and for a socket to open
const firstRetry = 300;
const longestRetry = 5000;

/** The page's own site, and then its standby sites. */
const urls = [`${location.protocol.replace('http', 'ws')}//${location.host}/sip`];
fetch('standby.json').then(response => response.json()).then(standby => urls.push(...standby), () => {}); // 0.1.0 has no such file

/** Connection keeps a WebSocket to a node open. Its events are open, close, and message (a MessageEvent). */
export class Connection extends EventTarget {
  /** @type {WebSocket | undefined} */
  #socket;
  #timer = 0;
  #retry = firstRetry;
  /** The site that has our call, as an index of urls, and that of the socket. */
  #home = 0;
  #site = 0;
  #failures = 0;
  /** @type {WebSocket | undefined} to the home site, while we are at another */
  #probe;
  #probeTimer = 0;

  constructor() {
    super();
    this.#connect();
  }

  get isOpen() { return this.#socket?.readyState === WebSocket.OPEN; }

  /** @param {string} message is dropped if the connection is down */
  send(message) {
    if (this.isOpen) this.#socket?.send(message);
  }

  /** reconnect gives the socket up, and opens another after a pause: at the home site first, and then at each site in turn. */
  reconnect() {
    this.close();
    this.#site = (this.#home + this.#failures++) % urls.length;
    this.#timer = setTimeout(() => this.#connect(), this.#retry * (1 + Math.random()));
    if (this.#failures % urls.length === 0) this.#retry = Math.min(2 * this.#retry, longestRetry);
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
    this.#home = this.#site;
    this.confirm();
    this.#stopProbe();
  }

  close() {
    clearTimeout(this.#timer);
    this.#stopProbe();
    const socket = this.#socket;
    this.#socket = undefined;
    if (!socket) return;
    socket.onopen = socket.onclose = socket.onmessage = null;
    socket.close();
  }

  #connect() {
    const socket = this.#socket = new WebSocket(urls[this.#site], 'sip');
    const alive = () => {
      clearTimeout(this.#timer);
      this.#timer = setTimeout(() => {
        this.send('\r\n\r\n'); // RFC 5626 section 4.4.1
        this.#timer = setTimeout(() => this.reconnect(), replyTimeout);
      }, pingInterval);
    };
    this.#timer = setTimeout(() => this.reconnect(), replyTimeout + this.#retry); // longer and longer, for a slow network
    socket.onclose = () => this.reconnect();
    socket.onopen = () => {
      alive();
      if (this.#site !== this.#home) this.#probeHome();
      this.dispatchEvent(new Event('open'));
    };
    socket.onmessage = ({ data }) => {
      alive();
      if (data.trim()) this.dispatchEvent(new MessageEvent('message', { data }));
    };
  }

  /** #probeHome goes back to the home site when that answers, because a site that lives keeps its calls. */
  #probeHome() {
    this.#stopProbe();
    this.#probeTimer = setTimeout(() => this.#probeHome(), replyTimeout);
    this.#probe = new WebSocket(urls[this.#home], 'sip');
    this.#probe.onopen = () => {
      this.confirm();
      this.reconnect();
    };
  }

  #stopProbe() {
    clearTimeout(this.#probeTimer);
    this.#probe?.close();
    this.#probe = undefined;
  }
}
