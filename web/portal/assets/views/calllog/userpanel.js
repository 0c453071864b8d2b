// The latest calls of a user, for its page.

import { get, path } from '../../api.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { link, panel } from '../../parts.js';
import { isOperator } from '../office/frame.js';
import { addressOf, parametersOf } from './filters.js';
import { keptFor } from './kept.js';
import { userTable, withRecordings } from './rows.js';

const kept = keptFor(15_000);

/** @typedef {{user: string, customer?: string, page?: import('./rows.js').Page}} UserCalls */

/**
 * loadUserCalls never fails, so that the rest of the page is shown.
 * @type {(user: string) => Promise<UserCalls>}
 */
export const loadUserCalls = user => kept(user, () => read(user).catch(() => ({ user })));

/** @param {string} user */
async function read(user) {
  const page = await get(path('sip-users', user, 'call-log') + query({ ...parametersOf({ period: 'week' }), limit: '5' }));
  const account = isOperator() ? await get(path('accounts', (await get(path('sip-users', user))).accountId)) : undefined;
  return { user, customer: account?.customerId, page: await withRecordings(page) };
}

/** @param {UserCalls} calls */
export const userCallsPanel = ({ user, customer, page }) => panel(t('Recent calls'),
  userTable(page?.items ?? [], user, page ? t('No recent calls.') : t('The calls cannot be read at the moment.')),
  h('p', null, link(addressOf('call-log', { customer, user }), t('Show all calls'))));
