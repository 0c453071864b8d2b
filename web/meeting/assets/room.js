// The room in the page's address, and what the node tells about it before the call (prejoin.go).

import { preference, remember } from './preferences.js';

/**
 * @typedef {object} Details
 * @property {string} name
 * @property {boolean} video
 * @property {boolean} open
 * @property {string} [start] of a closed room's next conference
 * @property {number} [opensIn] seconds
 * @property {{dial: string, written: string, country?: string, noCode?: boolean}[]} numbers
 * @property {string} [guestCode]
 */

const timeout = 8000; // ms
const maxRefreshInterval = 300; // s; the schedule may change while somebody waits
const moderatorLead = 3600; // s before the start, from which a moderator may open the room
const earlyRefreshInterval = 15; // s, during that time

/**
 * browserID returns the id by which a ban recognizes this browser. Each room has its own, so that it cannot track the user.
 * @param {string} room
 */
export function browserID(room) {
  const key = `browser.${room.toLowerCase()}`;
  if (!preference(key)) remember(key, crypto.randomUUID());
  return preference(key);
}

/** Room dispatches change. */
export class Room extends EventTarget {
  id = location.pathname.split('/').pop();
  link = /^#([\w.-]+)/.exec(location.hash)?.[1];
  code = '';
  /** @type {Details | undefined} */
  details;
  /** @type {string | undefined} */
  refusal;
  /** @type {Promise<void> | undefined} */
  #loading;
  #refresh = 0;

  /** The name that a signed link prescribes. It is only for display: the node checks the link. */
  get nameInLink() {
    try {
      const claims = atob((this.link ?? '').split('.')[1].replaceAll('-', '+').replaceAll('_', '/'));
      return String(JSON.parse(new TextDecoder().decode(Uint8Array.from(claims, c => c.charCodeAt(0)))).name ?? '');
    } catch {
      return '';
    }
  }

  /** load sets details or refusal. If the node cannot answer it sets neither, and a call is still worth trying. */
  load() {
    return this.#loading ??= this.#fetch().finally(() => {
      this.#loading = undefined;
      clearTimeout(this.#refresh);
      const wait = this.details?.opensIn;
      const interval = wait && wait < moderatorLead + maxRefreshInterval ? earlyRefreshInterval : maxRefreshInterval;
      if (wait) this.#refresh = setTimeout(() => this.load(), 1000 * (Math.min(wait, interval) + Math.random()));
      this.dispatchEvent(new Event('change'));
    });
  }

  /** @param {Details | undefined} details from before a reload */
  restore(details) {
    this.details = details;
    this.dispatchEvent(new Event('change'));
  }

  async #fetch() {
    try {
      const response = await fetch(`${location.pathname}/details`, {
        method: 'POST', headers: { 'Content-Type': 'application/json' }, signal: AbortSignal.timeout(timeout),
        body: JSON.stringify({ link: this.link, code: this.code }),
      });
      const body = await response.json();
      this.details = response.ok ? body : undefined;
      this.refusal = body.refusal;
    } catch {
      this.details = this.refusal = undefined;
    }
  }
}
