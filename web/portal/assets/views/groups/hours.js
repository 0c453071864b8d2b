// Opening hours: their dialog, and their panels with the night key.

import { path, put } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { button, h, word } from '../../dom.js';
import { readAs } from '../../editor.js';
import { lines } from '../../forms.js';
import { facts, panel } from '../../parts.js';
import { localZone } from '../billing/period.js';
import { mayChange } from '../office/frame.js';
import { zoneField } from '../pricing/common.js';
import { showForm, suggestsDestinations } from './routing.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {{zone: string, times: string[], holidays: string[], open?: string, closed?: string, holiday?: string}} Hours */
/** @typedef {{period: 'open' | 'closed' | 'holiday', night: boolean, destination?: string}} HoursStatus */

const periods = { open: 'Open', closed: 'Closed', holiday: 'Closed for a holiday' };

const nobody = 'Nobody: they are refused';

/** @type {(line: string) => string} */
const capitalizeDays = line => line.replace(/\b[a-z]/g, letter => letter.toUpperCase());

/**
 * typedList leaves it to the API to divide the text.
 * @type {(label: string, name: string, says: string) => import('../../editor.js').Field}
 */
const typedList = (label, name, says) => ({
  draw: o => lines(label, name, (o[name] ?? []).join('\n'), { says, maxlength: 4000 }),
  read: form => ({ [name]: [String(form.get(name))] }),
});

/** @param {Partial<Group>} group */
export const editHours = group => showForm(group, {
  noun: 'opening hours',
  fields: [
    typedList('Opening times', 'times', 'Such as Mon-Fri 9-12, 13-17; Sat 9am-1pm. Empty: always open.'),
    typedList('Holidays', 'holidays', 'Such as Dec 24-26 for every year, or 2027-03-26 for one.'),
    zoneField('Time zone'),
    readAs('settings', ...inputsOf('groups').section('hours', i => i.kind === 'text' && suggestsDestinations)),
  ],
  values: { zone: localZone, ...group.hours, times: group.hours?.times.map(capitalizeDays) },
  save: ({ zone, times, holidays, settings }, send) =>
    send({ kind: 'hours', hours: { zone: zone || 'UTC', times, holidays, ...settings } }),
});

/**
 * @param {Group} group
 * @param {HoursStatus} now
 * @param {string} [code] of the night key
 */
export const nowPanel = (group, now, code) => panel('Now',
  facts([
    ['State', word(periods[now.period], now.period === 'open' ? 'good' : 'warn')], ['Calls go to', now.destination ?? nobody],
    ['Night key', now.night ? 'On' : 'Off'],
  ]),
  h('p', { class: 'soft' }, 'The night key closes the office until it is turned off. ',
    code && `On a phone, dial ${code}${group.extension ?? group.name}, or put that on a busy lamp key.`),
  mayChange() && h('div', { class: 'actions' },
    button(`Turn the night key ${now.night ? 'off' : 'on'}`, () => put(path('groups', group.id, 'night'), { on: !now.night }))));

/** @type {(list: string[], otherwise: string) => unknown} */
const stacked = (list, otherwise) => list.length ? list.map(line => h('div', null, line)) : otherwise;

/** @param {Hours} hours */
export const hoursFacts = hours => [
  ['Opening times', stacked(hours.times.map(capitalizeDays), 'Always')], ['Holidays', stacked(hours.holidays, 'None')],
  ['Time zone', hours.zone], ['When open', hours.open ?? 'As when closed'], ['When closed', hours.closed ?? 'Calls are refused'],
  ['On holidays', hours.holiday ?? 'As when closed'],
];
