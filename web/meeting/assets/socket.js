// SIP over WebSocket (RFC 7118), for the meeting page and the softphone.

/** The WebSocket of the page's own site. */
export const ownServer = `${location.protocol.replace('http', 'ws')}//${location.host}/sip`;

/** Socket is one WebSocket to a node. Its events are open, message (a MessageEvent), and close, also when the node has gone silent. */
export class Socket extends EventTarget {
  #socket;
  #pings = 0;
  #deadline = 0;

  /**
   * @param {string} url
   * @param {{ open: number, ping: number, pong: number }} times in ms: for opening, between pings, and for a reply
   */
  constructor(url, times) {
    super();
    this.url = url;
    const socket = this.#socket = new WebSocket(url, 'sip');
    this.#expect(times.open);
    socket.onclose = () => this.#lost();
    socket.onopen = () => {
      this.#stopWaiting();
      this.#pings = setInterval(() => {
        this.send('\r\n\r\n'); // RFC 5626 section 4.4.1
        this.#expect(times.pong);
      }, times.ping);
      this.dispatchEvent(new Event('open'));
    };
    socket.binaryType = 'arraybuffer';
    socket.onmessage = event => {
      this.#stopWaiting();
      const data = typeof event.data === 'string' ? event.data : new TextDecoder().decode(event.data);
      if (data.trim()) this.dispatchEvent(new MessageEvent('message', { data }));
    };
  }

  get isOpen() { return this.#socket.readyState === WebSocket.OPEN; }

  /** @param {string} message is dropped unless the socket is open */
  send(message) {
    if (this.isOpen) this.#socket.send(message);
  }

  /** close causes no event. */
  close() {
    clearInterval(this.#pings);
    this.#stopWaiting();
    this.#socket.onopen = this.#socket.onclose = this.#socket.onmessage = null;
    this.#socket.close();
  }

  /** @param {number} timeout */
  #expect(timeout) { this.#deadline ||= setTimeout(() => this.#lost(), timeout); }

  #stopWaiting() {
    clearTimeout(this.#deadline);
    this.#deadline = 0;
  }

  #lost() {
    this.close();
    this.dispatchEvent(new Event('close'));
  }
}
