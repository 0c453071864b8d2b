// The figures of the carriers' calls: a table of all, and at #/carriers/figures/ID/HOURS the charts of one.

import { get, path } from '../../api.js';
import { h, table, word } from '../../dom.js';
import { query } from '../../listing.js';
import { facts, head, link, panel } from '../../parts.js';
import { bars } from '../../plot.js';
import { count, number, span, when } from '../../words.js';
import { gapNotes } from '../gaps.js';
import { tabs } from '../pricing/common.js';

/** @typedef {'attempts' | 'answered' | 'answerRatio' | 'postDialSeconds' | 'durationSeconds' | 'mos' | 'lossFrom' | 'lossTo'} Figure */
/** @typedef {Record<string, number>} Counts */
/** @typedef {Partial<Record<Figure, number>> & {ratedCalls: number, failures?: Counts, unanswered?: Counts}} Figures */
/** @typedef {Figures & {from: string}} Step */
/** @typedef {{id: string, name: string, total: Figures, steps?: Step[]}} Trend */
/** @typedef {{items: Trend[]} & import('../gaps.js').Gaps} Report */
/** @typedef {(value: number) => string} Format */
/** @typedef {[name: string, value: (step: Step) => number | undefined]} Series */

const percent = new Intl.NumberFormat(undefined, { style: 'percent', maximumFractionDigits: 1 }).format;
const decimal = new Intl.NumberFormat(undefined, { maximumFractionDigits: 1 }).format;
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: 'short' }).format;

/** @type {Format} */
const seconds = value => `${decimal(value)} s`;

/** @type {(value: number | undefined, format: Format) => string} */
const known = (value, format) => value === undefined ? 'unknown' : format(value);

/** @type {(counts?: Counts) => [string, number][]} */
const mostFrequent = (counts = {}) => Object.entries(counts).sort((a, b) => b[1] - a[1]);

/** @param {string} cause */
const causeName = cause => cause === 'none' ? 'no response' : cause.replaceAll('-', ' ');

/** @param {Counts} [counts] */
const causes = counts => mostFrequent(counts).map(([cause, n]) => `${causeName(cause)} (${number(n)})`).join(', ') || 'none';

/** @type {[title: string, show: (f: Figures) => unknown][]} */
const totals = [
  ['Attempts', f => number(f.attempts)],
  ['Answered', f => known(f.answerRatio, percent)],
  ['Failures', f => word(causes(f.failures), f.failures && 'bad')],
  ['Post-dial delay', f => known(f.postDialSeconds, seconds)],
  ['Call duration', f => known(f.durationSeconds, span)],
  ['MOS', f => known(f.mos, decimal)],
  ['Loss from it', f => known(f.lossFrom, percent)],
  ['Loss to it', f => known(f.lossTo, percent)],
];

/** @type {(id: string, hours?: string) => string} */
export const figuresPage = (id, hours = '24') => path('carriers', 'figures', id, hours);

/** @type {(carrier?: string, hours?: string) => Promise<Report>} */
export const loadFigures = (carrier, hours) => get('/carrier-figures' + query({ carrier, hours }));

/** @param {Report} report */
export const figuresPanel = report => report.items.length > 0 && panel('Last 24 hours',
  table('Outbound calls of all nodes. Choose a carrier for its charts.', [
    ['Carrier', (/** @type {Trend} */ c) => link(figuresPage(c.id), c.name)],
    ...totals.map(([title, show]) => [title, (/** @type {Trend} */ c) => show(c.total)]),
  ], report.items, ''),
  gapNotes('calls', report));

/**
 * failureSeries has the two most frequent statuses, and the rest as one.
 * @param {Figures} total
 * @returns {Series[]}
 */
function failureSeries(total) {
  const statuses = mostFrequent(total.failures).map(([status]) => status);
  return [statuses.slice(0, 1), statuses.slice(1, 2), statuses.slice(2)].filter(group => group.length > 0).map(group =>
    [group.map(causeName).join(', '), step => group.reduce((sum, status) => sum + (step.failures?.[status] ?? 0), 0)]);
}

/**
 * @param {Step[]} steps
 * @param {Series[]} series
 * @param {Format} format
 * @param {{minTop: number, markZero?: boolean}} options
 */
function chart(steps, series, format, options) {
  const list = steps.map(step => ({
    label: clock(new Date(step.from)),
    values: series.map(([, value]) => value(step)),
    title: `From ${when(step.from)}. ` + series.map(([name, value]) => `${name}: ${known(value(step), format)}`).join(', '),
  }));
  if (list.every(({ values }) => values.every(value => value === undefined))) return h('p', { class: 'soft' }, 'Unknown for this period.');
  return bars(series.map(([name]) => name), list, format, { maxLabels: 4, markZero: true, ...options });
}

/** @param {Report} report of one carrier */
export function drawFigures(report, hours = '24') {
  const [{ id, name, total, steps = [] }] = report.items;
  const counted = { minTop: 5, markZero: false };
  return [
    h('p', null, link('/carriers', '← Carriers')),
    head(name),
    tabs(figuresPage(id, hours), Object.fromEntries([1, 4, 24].map(n => [figuresPage(id, String(n)), count(n, 'hour')]))),
    panel('Outbound calls of all nodes',
      facts([...totals.map(([title, show]) => [title, show(total)]),
        ['Calls with rated audio', number(total.ratedCalls)], ['Otherwise unanswered', causes(total.unanswered)]]),
      h('p', { class: 'soft' }, 'Where a ratio or a mean has no bar, it is unknown. Duration and audio count when a call ends.'),
      gapNotes('calls', report)),
    h('div', { class: 'plots' },
      panel('Answer ratio', chart(steps, [['Answered', f => f.answerRatio]], percent, { minTop: 1 })),
      panel('Failures by status', total.failures ? chart(steps, failureSeries(total), number, counted) : h('p', null, 'None.')),
      panel('Post-dial delay', chart(steps, [['Mean time until ringing', f => f.postDialSeconds]], seconds, { minTop: 1 })),
      panel('Call duration', chart(steps, [['Mean of answered calls', f => f.durationSeconds]], seconds, { minTop: 5 })),
      panel('Audio quality', chart(steps, [['MOS of the audio from the carrier', f => f.mos]], decimal, { minTop: 5 })),
      panel('Packet loss',
        chart(steps, [['From the carrier', f => f.lossFrom], ['To it, by its reports', f => f.lossTo]], percent, { minTop: .05 })),
      panel('Calls', chart(steps, [['Attempts', f => f.attempts], ['Answered', f => f.answered]], number, counted))),
  ];
}
