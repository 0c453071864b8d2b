// The list of a tariff's rates.

import { path } from '../../api.js';
import { button, h, time, word } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { link } from '../../parts.js';
import { exact } from '../../words.js';
import { actions, prefixText, services } from './common.js';
import { editRate, removeRate } from './rateform.js';

/** @typedef {import('../tariffs.js').Tariff} Tariff */

/**
 * @typedef {object} Rate
 * @property {string} service
 * @property {string} [prefix]
 * @property {string} [from]
 * @property {string} [name]
 * @property {'blocked' | 'removed'} [state]
 * @property {boolean} [scheduled]
 * @property {boolean} [unpriced] only in an account's prices
 * @property {boolean} [freeWaiting] likewise
 * @property {string} perMinute
 * @property {number} firstSeconds
 * @property {number} nextSeconds
 * @property {string} [connect]
 * @property {number} [freeSeconds]
 * @property {number} [graceSeconds]
 * @property {string} [least]
 * @property {string} [most]
 * @property {{when: string, perMinute: string}[]} [periods]
 * @property {string} [zone]
 */

const rates = new Listing('Search prefixes and destinations');

/**
 * @param {string} tariff its id
 * @param {boolean} history includes the rates that are over
 */
export async function loadRates(tariff, history) {
  /** @type {import('../../listing.js').Page<Rate>} */
  const page = await rates.load(path('tariffs', tariff, 'rates'), { current: history ? '' : 'true' });
  return { ...page, items: page.items.map(r => ({ ...r, id: [r.service, r.prefix, r.from].join('/') })) };
}

/**
 * price returns a rate's price per minute, or its state.
 * @param {Rate} r
 * @param {string} currency
 */
export function price(r, currency) {
  if (r.unpriced) return word(t('No rate'), 'soft');
  if (r.state) return r.state === 'blocked' ? word(t('Blocked'), 'bad') : word(t('Removed'), 'soft');
  return exact(r.perMinute, currency);
}

/**
 * billing returns a rate's intervals, with its other terms below them.
 * @param {Rate} r
 * @param {string} currency
 */
export function billing(r, currency) {
  const terms = [
    r.connect && t('{amount} per call', { amount: exact(r.connect, currency) }),
    r.least && t('at least {amount}', { amount: exact(r.least, currency) }),
    r.most && t('at most {amount}', { amount: exact(r.most, currency) }),
    r.freeSeconds && t('first {seconds} s free', { seconds: r.freeSeconds }),
    r.graceSeconds && t('free up to {seconds} s', { seconds: r.graceSeconds }),
    r.freeWaiting && t('waiting for the moderator is free'),
    ...(r.periods ?? []).map(p => `${exact(p.perMinute, currency)} ${p.when} (${r.zone ?? 'UTC'})`),
  ].filter(Boolean);
  if (r.state || r.unpriced) return '';
  return h('div', { class: 'terms' }, `${r.firstSeconds}/${r.nextSeconds}`, terms.map(term => h('small', null, term)));
}

/** @type {(currency: string) => import('../../listing.js').Column<Rate>[]} */
export const rateColumns = currency => [
  [t('Prefix'), r => r.service === 'short' && r.prefix || prefixText(r.prefix), 'nowrap'],
  [t('Destination'), r => r.name],
  [t('Service'), r => t(services[r.service]).replace(' calls', '')],
  [t('Per minute'), r => price(r, currency), 'number'],
  [t('Billing'), r => billing(r, currency)],
  [t('Effective'), r => r.scheduled ? h('div', null, time(r.from), h('small', null, word(t('Scheduled'), 'warn')))
    : time(r.from) || t('Always')],
];

/**
 * @param {Tariff} tariff
 * @param {Rate} r
 */
function buttons(tariff, r) {
  const removal = r.scheduled ? 'Withdraw' : r.state === 'blocked' ? 'Unblock' : 'Remove';
  return actions(!r.state && button('Edit', () => editRate(tariff, r)), button(removal, () => removeRate(tariff, r)));
}

/**
 * @param {Tariff} tariff
 * @param {import('../../listing.js').Page<Rate>} page
 * @param {boolean} history
 */
export function drawRates(tariff, page, history) {
  const columns = rateColumns(tariff.currency);
  if (!history && !tariff.removedAt) columns.push(['', r => buttons(tariff, r)]);
  const empty = ['This tariff has no rates. Conferences and outbound calls need one. Add a rate, or ',
    link(path('tariffs', tariff.id, 'import'), 'import a price list'), '.'];
  return rates.draw(page, columns, empty, history ? 'All past, current and scheduled rates.' : 'The longest matching prefix applies.');
}
