// What the billing pages share: their addresses and tabs, the choice of month and time zone, and exports.

import { me, path, request } from '../../api.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { locale } from '../../language.js';
import { query } from '../../listing.js';
import { link, save } from '../../parts.js';

const zoneKey = 'conclave-billing-zone';
const monthsOffered = 36;

export const localZone = Intl.DateTimeFormat().resolvedOptions().timeZone;

/** reportZone is the time zone of statements and revenue. It is UTC by default, so that carrier and customer see the same figures. */
export const reportZone = () => localStorage.getItem(zoneKey) ? localZone : 'UTC';

/**
 * @typedef {object} Address
 * @property {string[]} subject the parts before the month
 * @property {string} [customer]
 * @property {string} [account]
 * @property {string} month such as 2026-03
 * @property {string} zone
 */

/**
 * address reads #/PAGE[/of/CUSTOMER | /account/ACCOUNT][/MONTH].
 * @param {string[]} rest the parts after the page's name
 * @param {string} zone
 * @returns {Address}
 */
export function address(rest, zone) {
  const subject = ['of', 'account'].includes(rest[0]) && rest[1] ? rest.slice(0, 2) : [];
  const given = rest[subject.length] ?? '';
  return {
    subject, zone, month: /^2\d{3}-(0[1-9]|1[0-2])$/.test(given) ? given : currentMonth(zone),
    customer: subject[0] === 'of' ? subject[1] : undefined, account: subject[0] === 'account' ? subject[1] : undefined,
  };
}

/** @param {string} timeZone */
function currentMonth(timeZone) {
  const [month, year] = new Date().toLocaleDateString('en-US', { timeZone, year: 'numeric', month: '2-digit' }).split('/');
  return `${year}-${month}`;
}

/** @type {(month: string, n: number) => string} */
export function addMonths(month, n) {
  const date = new Date(month);
  date.setUTCMonth(date.getUTCMonth() + n);
  return date.toISOString().slice(0, 7);
}

/** @type {(month: string, options?: Intl.DateTimeFormatOptions) => string} */
export const monthName = (month, options = { month: 'long', year: 'numeric' }) =>
  new Date(month).toLocaleDateString(locale(), { ...options, timeZone: 'UTC', calendar: 'gregory' });

/** @type {(page: string, at: Address) => unknown} */
export function tabs(page, { customer, month }) {
  const titles = { usage: t('Usage'), statements: t('Statements'),
    ...me.role === 'operator' && { revenue: 'Revenue', counts: 'Users and numbers' } };
  return h('nav', { class: 'views', 'aria-label': t('Billing') }, Object.entries(titles).map(([name, title]) =>
    link(path(name, ...customer ? ['of', customer] : [], month), title, { 'aria-current': name === page && 'page' })));
}

/** @type {(page: string, at: Address) => unknown} */
export function monthChooser(page, { subject, month, zone }) {
  const latest = currentMonth(zone), to = (/** @type {string} */ m) => path(page, ...subject, m);
  const months = new Set([month, ...Array.from({ length: monthsOffered }, (_, i) => addMonths(latest, -i))].sort().reverse());
  const onchange = (/** @type {{target: HTMLSelectElement}} */ { target }) => { location.hash = to(target.value); };
  return h('div', { class: 'actions period' },
    link(to(addMonths(month, -1)), '‹', { class: 'button', 'aria-label': t('Previous month') }),
    h('select', { 'aria-label': t('Month'), onchange },
      [...months].map(m => h('option', { value: m, selected: m === month }, monthName(m)))),
    month < latest && link(to(addMonths(month, 1)), '›', { class: 'button', 'aria-label': t('Next month') }));
}

export function zoneChooser() {
  const onchange = (/** @type {{target: HTMLSelectElement}} */ { target }) => {
    localStorage.setItem(zoneKey, target.value === 'UTC' ? '' : 'local');
    target.form?.requestSubmit(); // reloads the page
  };
  return localZone !== 'UTC' && h('form', { class: 'period', onsubmit: () => {} }, h('select', { 'aria-label': t('Time zone'), onchange },
    ['UTC', localZone].map(zone => h('option', { value: zone, selected: zone === reportZone() }, zone))));
}

/** @typedef {Record<string, string | undefined>} Query */

/** @type {(path: string, parameters: Query | (() => Query), name: string) => unknown[]} */
export const exportButtons = (path, parameters, name) => Object.entries({ csv: 'CSV', xlsx: 'Excel' }).map(([format, title]) =>
  button(t('Export {format}', { format: title }), async () => {
    const chosen = typeof parameters === 'function' ? parameters() : parameters;
    save(await (await request('GET', path + query({ ...chosen, format }))).blob(), `${name}.${format}`);
    return false;
  }));
