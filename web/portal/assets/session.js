// A loaded portal belongs to one user. If the session ends while there may be input, the page waits behind a new sign-in. If somebody
// else signs in, here or in another tab, the portal is loaded anew, so that nothing of the former user is shown or sent.

import { guard, Refused, send } from './api.js';
import { suitLanguage } from './i18n.js';

/**
 * @typedef {{kind: string, role: string, name: string, personId?: string, sipUser?: string, customerId?: string, email?: string,
 *   hasPassword?: boolean, hasProvider?: boolean}} Session
 */

/** @type {Session | undefined} */
let owner;
let active = false; // the owner's pages are shown
/** @type {Promise<void> | undefined} pending while requests must wait */
let pause;
/** @type {(() => void) | undefined} ends the pause */
let resume;
let checking = Promise.resolve();

const signIns = new BroadcastChannel('conclave-sign-in');

/** announce tells the other tabs that the cookie, which they share, may have changed. */
export const announce = () => signIns.postMessage('');

const identity = (/** @type {Session} */ s) => JSON.stringify([s.kind, s.customerId, s.personId ?? s.sipUser ?? [s.name, s.role]]);

/**
 * restart loads the portal anew. It never resolves, and neither do the requests that are waiting.
 * @param {string} page
 */
export function restart(page) {
  active = false;
  resume = undefined;
  pause = new Promise(() => {});
  document.body.replaceChildren();
  history.replaceState(null, '', page || '#/');
  location.reload();
  return pause;
}

/** @param {Session} session whose pages are about to be shown */
export async function enter(session) {
  announce();
  if (!suitLanguage(session.role) || owner && identity(owner) !== identity(session)) await restart(location.hash);
  owner = session;
  active = true;
}

export function signedOut() {
  active = false;
}

/** verify asks who is signed in, and resumes or restarts accordingly. It throws if nobody is. */
export async function verify() {
  const session = await (await send('GET', '/session')).json();
  if (!owner || !active) return;
  if (identity(session) !== identity(owner)) await restart('#/');
  resume?.();
}

function check() {
  if (active) checking = verify().catch(() => {}); // the next request meets the same error
}

const mayHaveInput = () => document.querySelector('dialog[open], main :is(input, textarea):not([type=search], [role=search] *)');

/** @param {Session} session */
async function waitForSignIn(session) {
  try {
    const close = (await import('./views/signin/renewal.js')).askAgain(session);
    await new Promise(resolve => { resume = () => resolve(undefined); });
    close();
  } finally {
    pause = resume = undefined;
  }
}

guard.ready = async () => {
  await checking;
  await pause;
};

guard.renew = async () => {
  if (!pause) {
    if (!owner || !active || !mayHaveInput()) return false;
    try {
      await verify(); // the 401 may be a late one, from before a new sign-in
    } catch (error) {
      if (!(error instanceof Refused && error.status === 401)) throw error;
      pause ??= waitForSignIn(owner);
    }
  }
  await pause;
  return true;
};

signIns.onmessage = check;
document.addEventListener('visibilitychange', () => { if (!document.hidden) check(); });
window.addEventListener('hashchange', () => { if (resume) restart(location.hash); });
