/** The host of all SIP URIs. Nodes look only at the user part. */
export const domain = location.hostname;

/**
 * uriOf returns the SIP URI of a user name, a number or a feature code.
 * @param {string} user
 */
export const uriOf = user => `sip:${encodeURIComponent(user).replaceAll('%2B', '+')}@${domain}`;

/**
 * dialable removes the separators with which people write numbers, and leaves names alone.
 * @param {string} typed
 */
export function dialable(typed) {
  const text = typed.normalize('NFKC').replace(/\p{Cf}/gu, '').trim().replace(/^tel:/i, '');
  if (!/^[\d\s+*#()./\p{Pd}]+$/u.test(text)) return text;
  return text.replace(/^(\+[\d\s]+)\(0\)/, '$1').replace(/[^\d+*#]/g, '');
}
