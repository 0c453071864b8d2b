// The company's call log.

import { all } from '../../api.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing, query } from '../../listing.js';
import { link } from '../../parts.js';
import { exportButtons, localZone } from '../billing/period.js';
import { emptyList, isOperator, userLabel } from '../office/frame.js';
import { addressOf, choice, filterForm, filtersOf, outcomeField, parametersOf, periodFields, searchField } from './filters.js';
import { loadCustomer, top, withoutCustomer } from './frame.js';
import { companyTable, directions, outcomes, withRecordings } from './rows.js';

export { open } from './filters.js';

const listing = new Listing('');
const maxChoices = 2000; // the search finds any further user by its name
const quickLoad = 1000; // ms; a slower search is not repeated

export let every = 0;

/** @param {string[]} rest */
export async function load(...rest) {
  const filters = filtersOf(rest), of = query({ customer: filters.customer }), began = Date.now();
  if (isOperator() && !filters.customer) return undefined;
  const [page, users, groups, customer] = await Promise.all([
    listing.load('/call-log', { search: '', ...parametersOf(filters) }).then(withRecordings),
    all('/presence' + of, maxChoices), all('/groups' + of, maxChoices), loadCustomer(filters)]);
  every = Date.now() - began < quickLoad ? 10_000 : 0;
  return { filters, page, users, groups, customer };
}

/** @type {(choices: string[][]) => string[][]} */
const sorted = choices => [['', t('All')], ...choices.sort((a, b) => a[1].localeCompare(b[1]))];

/** @param {Awaited<ReturnType<typeof load>>} data */
export function draw(data) {
  if (!data) return withoutCustomer('call-log', t('Call log'));
  const { filters, page, users, groups, customer } = data;
  const clear = Object.keys(filters).some(name => name !== 'customer')
    && link(addressOf('call-log', { customer: customer?.id }), t('Show all calls'), { class: 'button' });
  const empty = page.next ? t('No match among the newer calls. The next page searches older ones.')
    : emptyList(clear ? t('No call matches these filters.') : t('There have been no calls yet.'), clear);
  return [
    top('call-log', t('Call log'), customer,
      page.items.length > 0 && exportButtons('/call-log/export', { ...parametersOf(filters), zone: localZone }, t('Call log'))),
    filterForm('call-log', filters, searchField(filters), periodFields(filters), outcomeField(filters, outcomes),
      choice(filters, 'direction', t('Direction'), [['', t('All')], ...Object.entries(directions)]),
      users.length > 0 && choice(filters, 'user', t('Employee'), sorted(users.map(user => [user.username, userLabel(user)]))),
      groups.length > 0 && choice(filters, 'group', t('Group'), sorted(groups.map(group => [group.id, group.name])))),
    filters.outcome === 'missed' && h('p', { class: 'soft' }, t('Missed calls include abandoned calls and voice mail.')),
    companyTable(page.items, empty),
    listing.pager(page),
  ];
}
