// The list of a tariff's rates.

import { path } from '../../api.js';
import { button, h, time, word } from '../../dom.js';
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

const rates = new Listing('prefixes and destinations');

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
  if (r.unpriced) return word('No rate', 'soft');
  if (r.state) return r.state === 'blocked' ? word('Blocked', 'bad') : word('Removed', 'soft');
  return exact(r.perMinute, currency);
}

/**
 * billing returns a rate's intervals, with its other terms below them.
 * @param {Rate} r
 * @param {string} currency
 */
export function billing(r, currency) {
  const terms = [
    r.connect && `${exact(r.connect, currency)} per call`,
    r.least && `at least ${exact(r.least, currency)}`,
    r.most && `at most ${exact(r.most, currency)}`,
    r.freeSeconds && `first ${r.freeSeconds} s free`,
    r.graceSeconds && `free up to ${r.graceSeconds} s`,
    r.freeWaiting && 'waiting for the moderator is free',
    ...(r.periods ?? []).map(p => `${exact(p.perMinute, currency)} ${p.when} (${r.zone ?? 'UTC'})`),
  ].filter(Boolean);
  if (r.state || r.unpriced) return '';
  return h('div', { class: 'terms' }, `${r.firstSeconds}/${r.nextSeconds}`, terms.map(term => h('small', null, term)));
}

/** @type {(currency: string) => import('../../listing.js').Column<Rate>[]} */
export const rateColumns = currency => [
  ['Prefix', r => r.service === 'short' && r.prefix || prefixText(r.prefix), 'nowrap'],
  ['Destination', r => r.name],
  ['Service', r => services[r.service].replace(' calls', '')],
  ['Per minute', r => price(r, currency), 'number'],
  ['Billing', r => billing(r, currency)],
  ['Effective', r => r.scheduled ? h('div', null, time(r.from), h('small', null, word('Scheduled', 'warn'))) : time(r.from) || 'Always'],
];

/**
 * @param {Tariff} t
 * @param {Rate} r
 */
function buttons(t, r) {
  const removal = r.scheduled ? 'Withdraw' : r.state === 'blocked' ? 'Unblock' : 'Remove';
  return actions(!r.state && button('Edit', () => editRate(t, r)), button(removal, () => removeRate(t, r)));
}

/**
 * @param {Tariff} t
 * @param {import('../../listing.js').Page<Rate>} page
 * @param {boolean} history
 */
export function drawRates(t, page, history) {
  const columns = rateColumns(t.currency);
  if (!history && !t.removedAt) columns.push(['', r => buttons(t, r)]);
  const empty = ['This tariff has no rates. Conferences and outbound calls need one. Add a rate, or ',
    link(path('tariffs', t.id, 'import'), 'import a price list'), '.'];
  return rates.draw(page, columns, empty, history ? 'All past, current and scheduled rates.' : 'The longest matching prefix applies.');
}
