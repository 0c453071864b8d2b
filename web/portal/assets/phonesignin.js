// The softphone's sign-in by password, as the browser keeps it. The portal shares this file, so that signing out there ends it too.

const key = 'conclave-phone';
const signOuts = new BroadcastChannel(key);

/**
 * @template T
 * @param {() => T} access
 */
function withStorage(access) {
  try {
    return access();
  } catch {
    return undefined; // the browser blocks it, so the user signs in each time
  }
}

/** @param {Storage} storage */
const read = storage => JSON.parse(storage.getItem(key) ?? 'null');

export const storedSignIn = () => withStorage(() => read(sessionStorage) ?? read(localStorage));

/** @param {string} user */
export const staysSignedIn = user => withStorage(() => read(localStorage)?.user) === user;

/**
 * @param {{ user: string }} credentials without the password
 * @param {boolean} stay beyond the life of the tab
 */
export function storeSignIn(credentials, stay) {
  withStorage(() => (stay ? localStorage : sessionStorage).setItem(key, JSON.stringify(credentials)));
}

/** @param {string} user */
export function forgetSignIn(user) {
  withStorage(() => [sessionStorage, localStorage].filter(s => read(s)?.user === user).forEach(s => s.removeItem(key)));
}

/** @param {string} user is signed out of the phones in this browser's other tabs too */
export function signOutPhones(user) {
  forgetSignIn(user);
  signOuts.postMessage(user);
}

/** @param {(user: string) => void} listener */
export const onSignOut = listener => signOuts.addEventListener('message', ({ data }) => listener(data));
