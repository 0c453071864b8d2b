// The SIP user who has signed in.

import { get, me, path } from '../../api.js';

/**
 * ownName may have to ask, because a page begins to load before the session is known.
 * @returns {Promise<string>}
 */
export const ownName = async () => me.name ?? (await get('/session')).name;

/** @param {string} resource */
export const ownPath = async resource => path('sip-users', await ownName(), resource);
