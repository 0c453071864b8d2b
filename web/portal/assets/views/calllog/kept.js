// Keeps what is costly to load, on a page that refreshes every few seconds.

import { me } from '../../api.js';

/**
 * keptFor returns a function that calls load again after lifetime ms, for another key, and after a navigation or a sign-in.
 * @param {number} lifetime
 * @returns {<T>(key: string, load: () => Promise<T>) => Promise<T>}
 */
export function keptFor(lifetime) {
  /** @type {{key: string, reader: unknown, at: number, value: any} | undefined} */
  let last;
  window.addEventListener('hashchange', () => { last = undefined; }, { capture: true });
  return async (key, load) => {
    const reader = me;
    if (last?.key === key && last.reader === reader && Date.now() - last.at < lifetime) return last.value;
    const value = await load();
    last = { key, reader, at: Date.now(), value };
    return value;
  };
}
