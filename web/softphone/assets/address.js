/** The host of SIP URIs, except that of a user who signs in with a SIP domain. */
export const domain = location.hostname;

/**
 * uriOf returns the SIP URI of a user name, a number or a feature code.
 * @param {string} user
 */
export function uriOf(user) {
  const [, name = user, host = domain] = /^([^@]+)@((?:[a-z\d]+(?:-+[a-z\d]+)*\.)+[a-z][a-z\d]*(?:-+[a-z\d]+)*)$/i.exec(user) ?? [];
  return `sip:${encodeURIComponent(name).replaceAll('%2B', '+')}@${host}`;
}

/**
 * localName returns a user name without its SIP domain.
 * @param {string} user
 */
export const localName = user => user.split('@')[0];

/**
 * usernameOf returns a typed user name as the API writes it.
 * @param {string} typed
 */
export const usernameOf = typed => typed.trim().replace(/@.*/, host => host.toLowerCase());

/**
 * dialable removes the separators with which people write numbers, and leaves names alone.
 * @param {string} typed
 */
export function dialable(typed) {
  const text = typed.normalize('NFKC').replace(/\p{Cf}/gu, '').trim().replace(/^tel:/i, '');
  if (!/^[\d\s+*#()./\p{Pd}]+$/u.test(text)) return text;
  return text.replace(/^(\+[\d\s]+)\(0\)/, '$1').replace(/[^\d+*#]/g, '');
}
