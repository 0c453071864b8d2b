// What the pages of employees share: the type, and its addresses.

import { get, me, path } from '../../api.js';

/**
 * @typedef {object} Employee has a person, a SIP user, or both
 * @property {string} id
 * @property {string} name
 * @property {import('./signin.js').Person} [person]
 * @property {import('../office/userform.js').User} [sipUser]
 * @property {boolean} [shared] another person has the SIP user too
 */

/**
 * companyPath may have to ask, because a page begins to load before the session is known.
 * @param {string[]} parts
 */
export const companyPath = async (...parts) => path('customers', me.customerId ?? (await get('/session')).customerId, ...parts);

/** @param {string} name an id or a username */
export const employeePage = name => path('employees', 'show', name);

/** @param {Employee} employee */
export const isMe = ({ person }) => person !== undefined && person.id === me.personId;

/** @param {string[]} numbers a PBX may have hundreds */
export const numberList = numbers => numbers.slice(0, 5).join(', ') + (numbers.length > 5 ? ', …' : '');
