// The fields of a new holiday. They give an entry in the API's English syntax, which the user never sees.

import { variants } from '../../choices.js';
import { checkbox, integer, select, text } from '../../editor.js';
import { FieldError } from '../../fielderrors.js';
import { t } from '../../i18n.js';
import { locale } from '../../language.js';
import { sideBySide } from './routing.js';
import { dayName } from './times.js';

/** @typedef {import('../../editor.js').Values} Values */

/** @type {[daysFromEaster: string, name: string][]} */
export const feasts = [
  ['-3', t('Maundy Thursday')], ['-2', t('Good Friday')], ['0', t('Easter Sunday')], ['1', t('Easter Monday')], ['39', t('Ascension Day')],
  ['49', t('Whit Sunday')], ['50', t('Whit Monday')], ['60', t('Corpus Christi')],
];

/** @type {[string, string][]} */
const nths = [
  ['first', t('First|weekday')], ['second', t('Second|weekday')], ['third', t('Third|weekday')], ['fourth', t('Fourth|weekday')],
  ['last', t('Last|weekday')],
];

/** @type {[string, string][]} */
const weekdays = Array.from({ length: 7 }, (_, i) => [dayName(i, 'long', 'en'), dayName(i, 'long')]);

/** @type {(month: number, language?: string) => string} */
const monthName = (month, language) => new Date(2024, month).toLocaleDateString(language, { month: 'long', calendar: 'gregory' });

/** @type {[string, string][]} */
const months = Array.from({ length: 12 }, (_, i) => [monthName(i, 'en'), monthName(i, locale())]);

const date = { type: 'date', min: '2000-01-01', max: '2999-12-31' }, time = { type: 'time' };

const offset = integer(t('Days later'), 'offset',
  { min: -99, max: 99, says: t('Usually empty. 1 is the day after, and -1 the day before.') });

export const holidayFields = [
  text(t('Name (optional)'), 'name', { maxlength: 60, autocomplete: 'off' }),
  variants(t('Type'), 'rule', [{
    value: 'date', text: t('On a date'), says: t('One day, or several in a row.'),
    fields: [
      sideBySide(text(t('Date'), 'first', { ...date, required: true }), text(t('Last day (optional)'), 'last', date)),
      checkbox(t('Every year'), 'yearly'),
    ],
  }, {
    value: 'easter', text: t('Moves with Easter'), says: t('Its date is calculated for every year.'),
    fields: [select(t('Holiday'), 'feast', feasts), offset, checkbox(t('Orthodox Easter'), 'orthodox')],
  }, {
    value: 'weekday', text: t('On a weekday of a month'), says: t('Such as the last Monday of May, every year.'),
    fields: [sideBySide(select(t('Which one'), 'nth', nths), select(t('Weekday'), 'weekday', weekdays),
      select(t('Month'), 'month', months)), offset],
  }]),
  variants(t('Closed'), 'part', [{ value: 'whole', text: t('All day'), says: '', fields: [] }, {
    value: 'part', text: t('Part of the day'), says: t('The usual opening times apply to the rest of the day.'),
    fields: [sideBySide(text(t('Closed from'), 'from', time),
      text(t('Closed until'), 'to', { ...time, says: t('Empty: until midnight.') }))],
  }]),
];

/** @param {number} days */
const signed = days => days < 0 ? String(days) : '+' + days;

/** @param {Values} v */
function daysOf(v) {
  if (v.rule === 'easter') return `${v.orthodox ? 'Orthodox ' : ''}Easter Sunday ${signed(Number(v.feast) + v.offset)}`;
  if (v.rule === 'weekday') return `${v.nth} ${v.weekday} of ${v.month} ${signed(v.offset)}`;
  const last = v.last || v.first;
  if (last < v.first) throw new FieldError('last', t('The last day must not be before the first.'));
  if (last > v.first && v.part === 'part') throw new FieldError('last', t('Add a part of a day as a holiday of its own.'));
  return [v.first, last].map(day => v.yearly ? day.replace(/\d+-(\d+)-(\d+)/, '$2.$1.') : day).join(' to ');
}

/** @param {Values} v */
export function holidayEntry(v) {
  const from = v.from || '00:00', to = v.to?.replace('00:00', '') || '24:00';
  if (to <= from) throw new FieldError('to', t('Choose a later date or time.'));
  const times = v.part === 'part' ? ` ${from}-${to}` : '';
  return `${daysOf(v)}${times} (${v.name.replaceAll('(', '[').replaceAll(')', ']')})`;
}
