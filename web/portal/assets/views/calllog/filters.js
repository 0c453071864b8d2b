// The filters of call logs and reports. They are in the address, such as #/call-log/search/outcome=missed, so pages can link to them.

import { path } from '../../api.js';
import { h } from '../../dom.js';
import { FieldError } from '../../fielderrors.js';
import { t } from '../../i18n.js';
import { span } from '../search.js';

/** @typedef {Record<string, string>} Filters */

/** @type {Record<string, [title: string, firstDay: number, days?: number]>} counted from today */
const periods = {
  today: [t('Today'), 0], yesterday: [t('Yesterday'), -1, 1], week: [t('Last 7 days'), -6], month: [t('Last 30 days'), -29],
};

/** @type {(rest: string[]) => Filters} */
export const filtersOf = ([word, text = '']) => word === 'of' ? { customer: text } : Object.fromEntries(new URLSearchParams(text));

/** @type {(page: string, filters: Record<string, string | undefined>) => string} */
export function addressOf(page, filters) {
  const text = new URLSearchParams(Object.entries(filters).flatMap(([name, value]) => value ? [[name, value]] : [])).toString();
  return text ? path(page, 'search', text) : path(page);
}

/**
 * parametersOf returns the API's, with whole days by the reader's clock.
 * @type {(filters: Filters) => Filters}
 */
export function parametersOf({ period, ...rest }) {
  if (!Object.hasOwn(periods, period)) return Object.fromEntries(span(new URLSearchParams(rest)));
  const [, first, days] = periods[period], now = new Date();
  const midnight = (/** @type {number} */ day) => new Date(now.getFullYear(), now.getMonth(), now.getDate() + day).toISOString();
  return { ...rest, from: midnight(first), to: midnight(days ? first + days : 1) };
}

/** @type {(filters: Filters, name: string, label: string, choices: string[][]) => unknown} */
export const choice = (filters, name, label, choices) => h('label', { key: name }, label,
  h('select', { name, onchange: (/** @type {{target: HTMLSelectElement}} */ e) => e.target.form?.requestSubmit() },
    choices.map(([value, title]) => h('option', { value, selected: value === (filters[name] ?? '') }, title))));

/** @type {(filters: Filters, name: string, label: string, attributes: object) => unknown} */
const input = (filters, name, label, attributes) =>
  h('label', { key: name }, label, h('input', { name, value: filters[name], autocomplete: 'off', ...attributes }));

/** @param {Filters} filters */
export const searchField = filters => input(filters, 'search', t('Name or number'), { type: 'search', maxlength: 100 });

/** @type {(filters: Filters, outcomes: Record<string, string>) => unknown} */
export const outcomeField = (filters, outcomes) => choice(filters, 'outcome', t('Outcome'), [['', t('All')], ...Object.entries(outcomes)]);

/** @type {(filters: Filters, unbounded?: boolean) => unknown} */
export const periodFields = (filters, unbounded = true) => [
  choice(filters, 'period', t('Period'), [...unbounded ? [['', t('Any time')]] : [],
    ...Object.entries(periods).map(([name, [title]]) => [name, title]), ['days', t('Choose days')]]),
  filters.period === 'days' && [['from', t('First day')], ['to', t('Last day')]].map(([name, label]) =>
    input(filters, name, label, { type: 'date', min: '2000-01-01', max: '2999-12-31' })),
];

/**
 * filterForm applies a choice at once. It replaces the address without a navigation, so that the field keeps the focus.
 * @type {(page: string, filters: Filters, ...fields: unknown[]) => unknown}
 */
export function filterForm(page, { customer }, ...fields) {
  const onsubmit = (/** @type {{target: HTMLFormElement}} */ { target }) => {
    const { from, to, ...chosen } = Object.fromEntries([...new FormData(target)].map(([name, value]) => [name, String(value).trim()]));
    const days = chosen.period === 'days';
    if (days && to && from > to) throw new FieldError('to', t('The last day is before the first.'));
    history.replaceState(null, '', '#' + addressOf(page, { customer, ...chosen, ...days && { from, to } }));
    target.classList.add('loading'); // until the next draw
    reload(); // not awaited, because a busy form would ignore the next choice
    return false;
  };
  return h('form', { class: 'filters', role: 'search', key: 'filters', onsubmit }, fields, h('button', null, t('Show')));
}

let reload = () => {};

/**
 * open is that of every page with filters.
 * @param {() => void} redraw
 */
export function open(redraw) { reload = redraw; }
