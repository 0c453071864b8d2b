// Keeps what is costly to load, on a page that refreshes every few seconds.

import { me } from '../../api.js';

const restFactor = 10; // a large company's load is slow, and must not run all the time

/**
 * keptFor returns a function that calls load again after lifetime ms, for another key, and after a navigation or a sign-in.
 * @param {number} lifetime
 * @returns {<T>(key: string, load: () => Promise<T>) => Promise<T>}
 */
export function keptFor(lifetime) {
  /** @type {{key: string, reader: unknown, until: number, value: any} | undefined} */
  let last;
  window.addEventListener('hashchange', () => { last = undefined; }, { capture: true });
  return async (key, load) => {
    const reader = me, began = Date.now();
    if (last?.key === key && last.reader === reader && began < last.until) return last.value;
    const value = await load();
    last = { key, reader, until: Date.now() + Math.max(lifetime, restFactor * (Date.now() - began)), value };
    return value;
  };
}
