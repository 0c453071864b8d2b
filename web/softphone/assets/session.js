// The browser's session with the API, which the portal shares.

import { t } from './i18n.js';

/** @import { Credentials } from './client.js' */

const timeout = 15000; // ms

/**
 * request returns the status 0 if the node cannot be reached.
 * @param {string} method
 * @param {string} path
 * @param {object} [body]
 * @returns {Promise<{ ok: boolean, status: number, body: any }>}
 */
export async function request(method, path, body) {
  try {
    const response = await fetch(`/api/v1${path}`, { method, cache: 'no-store', signal: AbortSignal.timeout(timeout),
      ...body && { headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) } });
    return { ok: response.ok, status: response.status, body: JSON.parse(await response.text() || '{}') };
  } catch {
    return { ok: false, status: 0, body: {} };
  }
}

/**
 * sessionOwner returns nothing if the node cannot tell.
 * @returns {Promise<{ signedIn: boolean, user?: string } | undefined>}
 */
export async function sessionOwner() {
  const { ok, status, body } = await request('GET', '/session');
  if (!ok) return status === 401 ? { signedIn: false } : undefined;
  return { signedIn: body.kind !== 'local', user: body.kind === 'sip-user' ? body.name : body.sipUser }; // 0.1.0 has no sipUser
}

/**
 * sessionCredentials returns those of the session's SIP user. Without them, ended says that asking again is of no use.
 * @returns {Promise<{ credentials?: Credentials, ended?: boolean, problem?: string }>}
 */
export async function sessionCredentials() {
  const { ok, status, body } = await request('GET', '/session/phone');
  if (!ok) return { ended: [401, 403, 404].includes(status), problem: body.detail };
  return { credentials: { user: body.username, login: body.login, realm: body.realm, ha1: body.passwordHash } };
}

/**
 * openSession gives a phone's user a session. It leaves somebody else's alone, who may have the switchboard open.
 * @param {Credentials} credentials
 * @param {{ pin?: string, temporary: boolean }} options
 * @returns {Promise<{ open?: boolean, needsPIN?: boolean, problem?: string }>}
 */
export async function openSession({ user, login, ha1 }, options) {
  const owner = await sessionOwner();
  if (owner?.user === user) return { open: true };
  if (owner?.signedIn) return { problem: t('records.other-user') };
  if (!owner || login) return {};
  const { ok, status, body } = await request('POST', '/session/sip-user', { username: user, passwordHash: ha1, ...options });
  if (ok) return { open: !body.codeNeeded, needsPIN: body.codeNeeded };
  return { needsPIN: Boolean(options.pin), problem: { 401: t('records.wrong-pin'), 429: t('records.locked') }[status] };
}

/**
 * closeSession reports whether the browser is left without a session of a user.
 * @param {string} user
 */
export async function closeSession(user) {
  const owner = await sessionOwner();
  return owner?.user === user ? (await request('DELETE', '/session')).ok : Boolean(owner);
}
