// Whether a user can call outside numbers. Where no country is configured, an account without destinations may call none.

import { get, me, path } from '../../api.js';
import { word } from '../../dom.js';
import { t } from '../../i18n.js';

/** @type {Map<string | undefined, boolean>} by the id of an account; it is read once for each visit of a page */
const lacksDestinations = new Map();
window.addEventListener('hashchange', () => lacksDestinations.clear(), { capture: true });

let hasCountry = false;

/** @typedef {{callsOut?: boolean, accountId?: string, noDestinations?: boolean}} User */

/** @param {string | undefined} id */
async function loadAccount(id) {
  if (hasCountry || lacksDestinations.has(id)) return;
  const { domestic } = (await get(path('accounts', id))).calls;
  lacksDestinations.set(id, domestic === 'none');
  hasCountry ||= Boolean(domestic) && domestic !== 'none';
}

/**
 * loadOutsideCalls reads what outsideCalls needs. A failure must not hide the users.
 * @param {(User | undefined)[]} users
 */
export async function loadOutsideCalls(users) {
  const ids = [...new Set(users.filter(user => user?.callsOut).map(user => user?.accountId))];
  for (const some of [ids.slice(0, 1), ids.slice(1)]) await Promise.allSettled(some.map(loadAccount)); // the first usually names a country
}

/** @param {User} user */
export function outsideCalls({ callsOut, accountId, noDestinations = lacksDestinations.get(accountId) }) {
  if (!callsOut) return t('Not allowed');
  if (!noDestinations) return t('Allowed');
  return word(me.role === 'operator' ? 'None: its account has no destinations'
    : t('None: ask your provider to allow outside calls'), 'warn');
}
