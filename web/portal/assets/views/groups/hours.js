// Opening hours: their dialog, and their panels with the night key.

import { path, put } from '../../api.js';
import { button, h, word } from '../../dom.js';
import { t } from '../../i18n.js';
import { facts, panel } from '../../parts.js';
import { localZone } from '../billing/period.js';
import { mayChange } from '../office/frame.js';
import { zoneField } from '../pricing/common.js';
import { showForm } from './routing.js';
import { spanText, timesField } from './times.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {import('./directory.js').Directory} Directory */
/** @typedef {{zone: string, times: string[], holidays: string[], open?: string, closed?: string, holiday?: string}} Hours */
/** @typedef {{period: 'open' | 'closed' | 'holiday', night: boolean, destination?: string}} HoursStatus */

const periods = { open: t('Open|hours'), closed: t('Closed'), holiday: t('Closed for a holiday') };

const nobody = t('Nobody: calls are refused'), asClosed = t('As when closed');

/** @param {Partial<Group>} group */
export const editHours = group => showForm(group, {
  title: t('New opening hours'),
  fields: directory => [
    timesField,
    directory.field(t('When open, calls go to'), 'open', { none: t('Choose…'), required: true }),
    directory.field(t('When closed, calls go to'), 'closed', { none: nobody }),
    directory.field(t('On holidays, calls go to'), 'holiday', { none: asClosed }),
    { draw: () => !group.id && h('small', null, t('You add the holidays after saving.')), read: () => ({}) },
    zoneField(t('Time zone')),
  ],
  values: { zone: localZone, times: ['mon-fri 09:00-17:00'], ...group.hours },
  save: ({ zone, times, open, closed, holiday }, send) =>
    send({ kind: 'hours', hours: { zone: zone || 'UTC', times, open, closed, holiday } }),
});

/** @param {HoursStatus} now */
export const periodWord = ({ period }) => word(periods[period], period === 'open' ? 'good' : 'warn');

/** @type {(group: Group, now: HoursStatus, directory: Directory) => unknown} */
export const nowPanel = (group, now, directory) => panel(t('Now'),
  facts([
    [t('State'), periodWord(now)], [t('Calls go to'), directory.show(now.destination) ?? nobody],
    [t('Night key'), now.night ? t('On') : t('Off')],
  ]),
  h('p', { class: 'soft' }, t('The night key closes the office until it is turned off.'), ' ', directory.codes.night && (group.extension
    ? t('On a phone, dial {code}, or put that on a busy lamp key.', { code: directory.codes.night + group.extension })
    : t('With an extension, phones can switch it too.'))),
  mayChange() && h('div', { class: 'actions' }, button(now.night ? t('Turn the night key off') : t('Turn the night key on'),
    () => put(path('groups', group.id, 'night'), { on: !now.night }))));

/** @param {Hours} hours */
export const openingTimes = ({ times }) =>
  times.length ? h('div', { class: 'week' }, times.map(span => h('div', null, spanText(span)))) : t('Always');

/** @type {(hours: Hours, directory: Directory) => unknown[][]} */
export const hoursFacts = (hours, directory) => [
  [t('Opening times'), openingTimes(hours)], [t('When open'), directory.show(hours.open) ?? asClosed],
  [t('When closed'), directory.show(hours.closed) ?? nobody], [t('On holidays'), directory.show(hours.holiday) ?? asClosed],
  [t('Time zone'), hours.zone],
];
