const url = `${location.protocol.replace('http', 'ws')}//${location.host}/sip`;
const pingInterval = 5000; // ms; a socket that is silent for one more interval is dead
const firstRetry = 300;
const longestRetry = 5000;

/** Connection keeps a WebSocket to a node open. Its events are open, close, and message (a MessageEvent). */
export class Connection extends EventTarget {
  /** @type {WebSocket | undefined} */
  #socket;
  #timer = 0;
  #retry = firstRetry;

  constructor() {
    super();
    this.#connect();
  }

  get isOpen() { return this.#socket?.readyState === WebSocket.OPEN; }

  /** @param {string} message is dropped if the connection is down */
  send(message) {
    if (this.isOpen) this.#socket?.send(message);
  }

  /** reconnect gives the socket up, and opens another after a pause. That one may lead to another node. */
  reconnect() {
    this.close();
    this.#timer = setTimeout(() => this.#connect(), this.#retry * (1 + Math.random()));
    this.#retry = Math.min(2 * this.#retry, longestRetry);
    this.dispatchEvent(new Event('close'));
  }

  /** confirm reports that the node serves us, so that the next pause is short again. */
  confirm() { this.#retry = firstRetry; }

  close() {
    clearTimeout(this.#timer);
    const socket = this.#socket;
    this.#socket = undefined;
    if (!socket) return;
    socket.onopen = socket.onclose = socket.onmessage = null;
    socket.close();
  }

  #connect() {
    const socket = this.#socket = new WebSocket(url, 'sip');
    let alive = true;
    const ping = () => {
      if (!alive) return this.reconnect();
      alive = false;
      this.send('\r\n\r\n'); // RFC 5626 section 4.4.1
      this.#timer = setTimeout(ping, pingInterval);
    };
    this.#timer = setTimeout(ping, pingInterval);
    socket.onclose = () => this.reconnect();
    socket.onopen = () => {
      alive = true;
      this.dispatchEvent(new Event('open'));
    };
    socket.onmessage = ({ data }) => {
      alive = true;
      if (data.trim()) this.dispatchEvent(new MessageEvent('message', { data }));
    };
  }
}
