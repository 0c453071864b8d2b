// The addresses at which a page looks for its call: its own, and those of the standby site.

/** Servers chooses the WebSocket of each attempt. After a loss it tries the one that had the call, and then all in turn. */
export class Servers {
  /** @type {string[]} the one that had the call last is first */
  #urls;
  #attempts = 0;

  /** @param {string[]} urls */
  constructor(urls) { this.#urls = urls; }

  get saved() { return this.#urls; }

  next() { return this.#urls[this.#attempts++ % this.#urls.length]; }

  /**
   * found notes the server that has the call.
   * @param {string} url
   * @param {string[]} standby those that it names; the page's Content-Security-Policy allows only its first server's
   */
  found(url, standby = []) {
    this.#urls = [...new Set([url, ...this.#urls.length > 1 ? this.#urls : standby])];
    this.#attempts = 0;
  }

  /** leave makes the next attempt go to another site. */
  leave() { this.#attempts = 1; }

  /**
   * hadCall tells whether a server's word counts that the call is over. The standby site knows it only after a takeover.
   * @param {string} url
   */
  hadCall(url) { return url === this.#urls[0]; }
}
