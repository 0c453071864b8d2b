// A SIP user's own call history.

import { path } from '../../api.js';
import { button } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { head } from '../../parts.js';
import { filterForm, filtersOf, outcomeField, parametersOf, periodFields, searchField } from '../calllog/filters.js';
import { outcomes, userTable, withRecordings } from '../calllog/rows.js';
import { ownName } from './user.js';

export { open } from '../calllog/filters.js';

export const every = 0; // each load searches the customer's calls

const listing = new Listing('');

/** @param {string[]} rest */
export async function load(...rest) {
  const user = await ownName(), filters = { period: 'month', search: '', ...filtersOf(rest) };
  const page = await listing.load(path('sip-users', user, 'call-log'), parametersOf(filters));
  return { user, filters, page: await withRecordings(page, user) };
}

/** @param {Awaited<ReturnType<typeof load>>} data */
export const draw = ({ user, filters, page }) => [
  head(t('Call history'), button(t('Refresh'), () => true)),
  filterForm('my-calls', filters, searchField(filters), periodFields(filters, false), outcomeField(filters, outcomes)),
  userTable(page.items, user,
    page.next ? t('No match among the newer calls. The next page searches older ones.') : t('No call matches these filters.'), true),
  listing.pager(page),
];
