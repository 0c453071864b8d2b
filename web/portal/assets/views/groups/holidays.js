// The holidays of opening hours: their coming dates, and the dialogs that add and import them.

import { edit, get, path, post } from '../../api.js';
import { dialog, toast } from '../../dialogs.js';
import { button, h } from '../../dom.js';
import { editObject } from '../../editor.js';
import { field, tick } from '../../forms.js';
import { t } from '../../i18n.js';
import { locale } from '../../language.js';
import { number } from '../../words.js';
import { actionPanel } from '../customers/common.js';
import { mayChange } from '../office/frame.js';
import { feasts, holidayEntry, holidayFields } from './holidayform.js';
import { clockRange } from './times.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {{entry: string, name?: string, first: string, last: string, times?: string, past?: boolean}} Holiday */
/** @typedef {{reason: keyof typeof reasons, count: number, names: string[]}} Skipped */

const reasons = {
  past: t('In the past'), distant: t('More than two years ahead'), cancelled: t('Cancelled|event'), duplicate: t('Already in the list'),
  observance: t('Marked as an observance, not as a day off'), recurrence: t('Not repeated once a year by date or weekday'),
  'time-zone': t('In an unknown time zone'), unreadable: t('Without a valid start and end'), limit: t('Beyond the limit of 100 holidays'),
};

const dates = new Intl.DateTimeFormat(locale(), { weekday: 'short', year: 'numeric', month: 'short', day: 'numeric', timeZone: 'UTC' });

/** @param {Holiday} holiday */
const whenOf = ({ first, last, times }) => dates.formatRange(new Date(first), new Date(last)) + (times ? `, ${clockRange(times)}` : '');

/** @param {Holiday} holiday */
function detailsOf({ entry, name, past }) {
  const easter = /^(?:Orthodox )?Easter Sunday( [-+]\d+)?/.exec(entry);
  const feast = easter && feasts.find(([days]) => Number(days) === Number(easter[1] ?? 0))?.[1];
  const yearly = easter || /^[a-z]/.test(entry) ? t('Every year, on a changing date') : t('Every year');
  return [name ?? feast, past ? reasons.past : /^\d/.test(entry) ? t('Once') : yearly].filter(Boolean).join(' · ');
}

/**
 * change reads the list anew, because somebody else may have changed it while a dialog was open.
 * @type {(group: Group, added: string[], removed?: string[]) => Promise<unknown>}
 */
async function change({ id }, added, removed = []) {
  const kept = (await get(path('groups', id))).hours.holidays.filter((/** @type {string} */ entry) => !removed.includes(entry));
  return edit(path('groups', id), { hours: { holidays: [...kept, ...added] } });
}

/** @param {Group} group */
const addHoliday = group => editObject(t('Add holiday'), holidayFields, { feast: '-2', from: '12:00' },
  values => change(group, [holidayEntry(values)]), t('Add'));

/** @type {(group: Group, holidays: Holiday[]) => Promise<void>} */
async function removeHolidays(group, holidays) {
  const entries = holidays.map(holiday => holiday.entry);
  await change(group, [], entries);
  toast(t('Removed {count} holidays.', { count: entries.length }), false, [t('Undo'), () => change(group, entries)]);
}

/** @type {import('../../editor.js').Field} */
const fileField = {
  draw: () => field(t('Calendar file'), 'file', null, {
    type: 'file', required: true, accept: '.ics,text/calendar',
    says: t('An .ics file from Google, Outlook or Apple. You choose its days next.'),
  }),
  read: form => ({ file: form.get('file') }),
};

/** @param {Group} group */
async function importHolidays(group) {
  /** @type {{holidays: Holiday[], skipped: Skipped[]} | undefined} */
  const found = await editObject(t('Import calendar'), [fileField], {},
    ({ file }) => post(path('groups', group.id, 'calendar'), file), t('Continue'));
  if (!found) return;
  const { holidays, skipped } = found, count = skipped.reduce((sum, s) => sum + s.count, 0);
  const unused = count > 0 && h('details', { class: 'more', open: holidays.length === 0 },
    h('summary', null, t('{count} events are not used', { count })),
    skipped.map(s => h('p', null, `${reasons[s.reason]} (${number(s.count)})`, h('small', null, s.names.join(', ')))));
  if (holidays.length === 0) return dialog(t('The file has no new holidays'), unused, t('Close'));
  const choices = holidays.map((holiday, i) => tick(whenOf(holiday), 'day' + i, true, { value: holiday.entry, says: detailsOf(holiday) }));
  return dialog(t('On which days are you closed?'), [unused, h('div', null, choices)], t('Import'), false,
    (/** @type {FormData} */ form) => change(group, [...form.values()].map(String)));
}

/** @type {(group: Group, holidays: Holiday[]) => unknown} */
export function holidayPanel(group, holidays) {
  const past = holidays.filter(holiday => holiday.past);
  const actions = mayChange() && h('div', { class: 'actions' },
    past.length > 1 && button(t('Remove past holidays'), () => removeHolidays(group, past)),
    button(t('Import calendar'), () => importHolidays(group)), button(t('Add holiday'), () => addHoliday(group)));
  return actionPanel(t('Holidays'), actions, holidays.length === 0 ? h('p', { class: 'empty' }, t('There are no holidays yet.'))
    : h('ul', { class: 'rows agent-rows' }, holidays.map(holiday => h('li', null,
      h('span', null, whenOf(holiday), h('small', null, detailsOf(holiday))),
      mayChange() && button(t('Remove'), () => removeHolidays(group, [holiday]),
        { class: 'plain', 'aria-label': t('Remove {name}', { name: whenOf(holiday) }) })))));
}
