// The preview of a price list's import.

import { button, h, table, time, word } from '../../dom.js';
import { facts, panel } from '../../parts.js';
import { count, number } from '../../words.js';
import { actions, prefixText } from './common.js';
import { billing, price } from './rates.js';

/** @typedef {{row?: number, old?: import('./rates.js').Rate, new: import('./rates.js').Rate}} Change */
/** @typedef {{count: number, items: Change[]}} Changes */
/** @typedef {{row: number, value: string, why: string}} RefusedRow */

/**
 * @typedef {Record<'new' | 'changed' | 'blocked' | 'removed' | 'unblocked' | 'free', Changes> & {digest: string, unchanged: number,
 *   rounded: number, refused: {count: number, items: RefusedRow[]}, columns: Record<string, string>, warnings: string[]}} Report
 */

/** @type {Record<string, string>} the fields of a price list */
export const columnLabels = {
  prefix: 'Prefix', country: 'Country code', area: 'Area code', name: 'Destination', price: 'Price', connect: 'Connection fee',
  intervals: 'Billing intervals', first: 'First interval', next: 'Next intervals', from: 'Effective date', until: 'End date',
  currency: 'Currency', status: 'Status', blocked: 'Blocked', active: 'Active', origin: 'Origin',
};

/** @type {Record<string, string>} the form's labels, by the flags that the parser's messages name */
const optionLabels = {
  'ignore-column': 'Ignored columns', unit: 'Price unit', from: 'Effective from', days: 'Date order', zone: 'Time zone of the list',
  first: 'First interval', next: 'Next intervals', sheet: 'Worksheet', replace: 'Replace all rates',
  'country-code': 'Missing country code',
};

/**
 * withLabels makes a message of the parser refer to the form.
 * @param {string} message
 */
export const withLabels = message => message
  .replace(/--column (\w+)=(\w+)/g,
    (_, name, at) => `${name in columnLabels ? `“${columnLabels[name]}: ${at}”` : at} under “Columns”`)
  .replace(/--([a-z-]+)( \d+)?/g,
    (flag, name, value) => name in optionLabels ? `“${optionLabels[name]}${value ? ':' + value : ''}”` : flag)
  .replace(/--column\b/g, 'the fields under “Columns”');

/** @param {Report} r */
export const changeCount = r => r.new.count + r.changed.count + r.blocked.count + r.removed.count;

/**
 * @param {Report} r
 * @param {string} currency
 * @param {boolean} replace
 * @param {() => Promise<unknown>} apply
 * @returns {Element[]}
 */
export function drawPreview(r, currency, replace, apply) {
  const warnings = [...r.warnings, ...r.rounded ? [`${count(r.rounded, 'price')} rounded to six decimals`] : []];
  const columns = Object.entries(columnLabels).filter(([name]) => r.columns[name])
    .map(([name, label]) => `“${r.columns[name]}” as ${label.toLowerCase()}`);
  const figures = { New: r.new.count, Changed: r.changed.count, Removed: r.removed.count, Blocked: r.blocked.count,
    Unchanged: r.unchanged, 'Refused lines': r.refused.count };
  return [
    panel('Preview',
      facts(Object.entries(figures).map(([title, n]) => [title, h('span', { class: 'figure' }, number(n))])),
      h('p', { class: 'soft' }, `Read ${columns.join(', ')}.`),
      warnings.map(warning => h('p', null, word('Warning: ', 'warn'), withLabels(warning), '.')),
      h('div', { role: 'status' }, decision(r, replace, apply))),
    ...refusedRows(r.refused),
    ...changes('No longer blocked', r.unblocked, currency),
    ...changes('Free of charge', r.free, currency),
    ...changes('Changed', r.changed, currency, 'the largest changes first'),
    ...changes('Removed', r.removed, currency),
    ...changes('Blocked', r.blocked, currency),
    ...changes('New', r.new, currency),
  ];
}

/**
 * @param {Report} r
 * @param {boolean} replace
 * @param {() => Promise<unknown>} apply
 */
function decision(r, replace, apply) {
  const refused = r.refused.count, n = changeCount(r);
  if (refused > 0 && (replace || n === 0)) {
    return h('p', { class: 'bad' }, 'Correct the refused lines, and choose the file again.',
      replace && ' They cannot be skipped, because their prefixes would be removed.');
  }
  if (n === 0) return h('p', null, 'The list changes nothing.');
  return actions(button(`Import ${count(n, 'change')}`, apply, { class: 'main' }),
    refused > 0 && word(`This skips ${count(refused, 'refused line')}.`, 'warn'));
}

/** @param {Report['refused']} refused */
const refusedRows = ({ count: total, items }) => total === 0 ? [] : [
  panel('Refused lines', table(total > items.length ? `The first ${items.length} of ${number(total)}.` : '', [
    ['Line', (/** @type {RefusedRow} */ l) => l.row],
    ['Value', (/** @type {RefusedRow} */ l) => l.value, 'cause'],
    ['Cause', (/** @type {RefusedRow} */ l) => withLabels(l.why), 'cause'],
  ], items)),
];

/**
 * @param {string} title
 * @param {Changes} changes
 * @param {string} currency
 * @param {string} [selection] says which are shown, if not all are
 */
function changes(title, { count: total, items }, currency, selection = 'from all over the list') {
  if (total === 0) return [];
  const hasOld = items.some(c => c.old), hasNew = items.some(c => !c.new.state);
  /** @type {(import('../../listing.js').Column<Change> | false)[]} */
  const columns = [
    ['Prefix', c => prefixText(c.new.prefix), 'nowrap'],
    ['Destination', c => c.new.name],
    hasOld && ['Old price', c => c.old && price(c.old, currency), 'number'],
    hasNew && ['New price', c => h('strong', null, price(c.new, currency)), 'number'],
    hasOld && hasNew && ['Old billing', c => c.old && billing(c.old, currency)],
    hasNew && ['Billing', c => billing(c.new, currency)],
    ['Effective', c => time(c.new.from) || 'Now'],
    ['Line', c => c.row ?? 'Not listed', 'number'],
  ];
  const caption = total > items.length ? `${items.length} of ${number(total)}, ${selection}.` : '';
  return [h('details', { class: 'panel', open: true }, h('summary', null, h('h2', null, `${title} (${number(total)})`)),
    table(caption, columns.filter(Boolean), items))];
}
