// Reports on the call log: missed calls by hour, and each queue's waits and abandoned calls.

import { get } from '../../api.js';
import { h, table } from '../../dom.js';
import { t } from '../../i18n.js';
import { locale } from '../../language.js';
import { query } from '../../listing.js';
import { link, panel } from '../../parts.js';
import { bars } from '../../plot.js';
import { number, when } from '../../words.js';
import { localZone } from '../billing/period.js';
import { figures, stopwatch } from '../groups/status.js';
import { isOperator } from '../office/frame.js';
import { addressOf, filterForm, filtersOf, parametersOf, periodFields } from './filters.js';
import { loadCustomer, top, withoutCustomer } from './frame.js';

export { open } from './filters.js';

/** @typedef {Record<string, number>} Counts */
/** @typedef {{total: Counts, hours: Counts[]}} Sums */
/** @typedef {Sums & {queue: {id: string, name: string}}} Queue */
/** @typedef {[title: string, value: (counts: Counts) => number, format: (value: number) => string]} Series */
/** @typedef {import('./filters.js').Filters} Filters */

export const every = 0;

/** @param {string[]} rest */
export async function load(...rest) {
  /** @type {Filters} */
  const filters = { period: 'week', ...filtersOf(rest) };
  if (isOperator() && !filters.customer) return undefined;
  /** @type {Promise<Sums & {from: string, truncated?: boolean, queues: Queue[]}>} */
  const loading = get('/call-log/report' + query({ ...parametersOf(filters), zone: localZone }));
  const [report, customer] = await Promise.all([loading, loadCustomer(filters)]);
  return { filters, report, customer };
}

const hourFormat = new Intl.DateTimeFormat(locale(), { hour: 'numeric', timeZone: 'UTC' });
const percent = new Intl.NumberFormat(locale(), { style: 'percent' }).format;

/** @param {number} hour */
const hourName = hour => hourFormat.format(hour * 3600_000);

/** @type {Record<string, Series>} */
const series = {
  answered: [t('Answered'), n => n.answered, number],
  missed: [t('Missed'), n => n.missed, number],
  abandoned: [t('Abandoned'), n => n.abandoned, number],
  average: [t('Average wait'), n => Math.round(n.waitSeconds / (n.waited || 1)), stopwatch],
  longest: [t('Longest wait'), n => n.longestWaitSeconds, stopwatch],
};

/** @type {(counts: Counts, series: Series) => [string, string]} */
const figure = (counts, [title, value, format]) => [title, format(value(counts))];

/** @type {(hours: Counts[], ...shown: Series[]) => unknown} */
const chart = (hours, ...shown) => bars(shown.map(([title]) => title), hours.map((counts, hour) => ({
  label: hourName(hour), values: shown.map(([, value]) => value(counts)),
  title: [hourName(hour), ...shown.map(one => figure(counts, one).join(': '))].join(', '),
})), shown[0][2], { minTop: 4, maxLabels: innerWidth < 640 ? 4 : 6 });

/**
 * numbers has the values of the charts, for those who cannot see them or point at them.
 * @type {(hours: Counts[], ...shown: Series[]) => unknown}
 */
const numbers = (hours, ...shown) => h('details', null, h('summary', null, t('Show as a table')), table('', [
  [t('Hour'), (/** @type {number} */ hour) => hourName(hour)],
  ...shown.map(one => [one[0], (/** @type {number} */ hour) => figure(hours[hour], one)[1], 'number']),
], [...hours.keys()].filter(hour => hours[hour].calls > 0), ''));

/** @type {(report: Sums, filters: Filters) => unknown} */
const drawMissed = ({ total, hours }, filters) => panel(t('Missed calls by hour'),
  figures([figure(total, series.answered), figure(total, series.missed),
    [t('Share missed'), percent(total.missed / (total.missed + total.answered || 1))], [t('Outgoing'), number(total.outgoing)]]),
  chart(hours, series.answered, series.missed),
  h('p', { class: 'soft' }, t('Missed calls include abandoned calls and voice mail.'), ' ', t('Time zone: {zone}.', { zone: localZone }),
    ' ', total.missed > 0 && link(addressOf('call-log', { ...filters, outcome: 'missed' }), t('Show the missed calls'))),
  numbers(hours, series.answered, series.missed));

/** @type {(queue: Queue, filters: Filters) => unknown} */
function drawQueue({ queue, total, hours }, filters) {
  const { answered, abandoned, average, longest } = series;
  return panel(t('Queue {name}', { name: queue.name }),
    figures([answered, abandoned, average, longest].map(one => figure(total, one))),
    h('div', { class: 'plots' }, chart(hours, answered, abandoned), chart(hours, average, longest)),
    h('p', { class: 'soft' },
      total.overflowed > 0 && [t('Sent to the fallback or turned away: {number}.', { number: number(total.overflowed) }), ' '],
      total.callbacks > 0 && [t('Asked for a callback: {number}.', { number: number(total.callbacks) }), ' '],
      link(addressOf('call-log', { ...filters, group: queue.id }), t('Show the calls of {name}', { name: queue.name }))),
    numbers(hours, answered, abandoned, average, longest));
}

/** @param {Awaited<ReturnType<typeof load>>} data */
export function draw(data) {
  if (!data) return withoutCustomer('call-reports', t('Call reports'));
  const { filters, report, customer } = data;
  const begins = t('This report begins at {time}.', { time: when(report.from) });
  return [
    top('call-reports', t('Call reports'), customer),
    filterForm('call-reports', filters, periodFields(filters, false)),
    report.truncated ? h('p', { class: 'warn' }, t('The period has too many calls.'), ' ', begins)
      : filters.period === 'days' && !filters.from && h('p', { class: 'soft' }, begins),
    report.total.calls > 0 ? drawMissed(report, filters) : h('p', { class: 'empty' }, t('There were no calls in this period.')),
    report.queues.map(queue => drawQueue(queue, filters)),
  ];
}
