// The SIP user who has signed in, or the phone of the person who has.

import { get, me, path } from '../../api.js';

/**
 * ownName may have to ask, because a page begins to load before the session is known.
 * A node of the last release gives only the name.
 * @returns {Promise<string>}
 */
export const ownName = async () => me.sipUser ?? (await get('/session')).sipUser ?? me.name;

/** @param {string} resource */
export const ownPath = async resource => path('sip-users', await ownName(), resource);
