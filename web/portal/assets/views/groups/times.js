// Opening times, which the API writes like "mon-fri 09:00-17:00", in the user's language; and their field.

import { button, h } from '../../dom.js';
import { FieldError } from '../../fielderrors.js';
import { field } from '../../forms.js';
import { t } from '../../i18n.js';
import { locale } from '../../language.js';

const days = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

/** @type {(day: number, weekday: 'short' | 'long', language?: string) => string} Monday is 0 */
export const dayName = (day, weekday, language = locale()) => new Date(2024, 0, 1 + day).toLocaleDateString(language, { weekday });

/** @param {string} times such as 12:00-24:00 */
export const clockRange = times => times === '00:00-24:00' ? t('All day')
  : times.split('-').map(time => new Date(`2024-01-01T${time}`).toLocaleTimeString(locale(), { timeStyle: 'short' })).join(' – ');

/** @param {string} span */
export function spanText(span) {
  const [list, times] = span.split(' ');
  const names = list.replaceAll('-', '–').replaceAll(',', ', ').replace(/[a-z]+/g, day => dayName(days.indexOf(day), 'short'));
  return `${names} ${clockRange(times)}`;
}

/** @param {string} list such as mon-wed,sat */
const expand = list => list.split(',').map(range => range.split('-'))
  .flatMap(([first, last = first]) => days.slice(days.indexOf(first), days.indexOf(last) + 1));

/** @type {(span: string, id: number) => HTMLElement} */
function row(span, id) {
  const [list, times] = span.split(' '), [from, to] = times.replace('24:00', '00:00').split('-'), chosen = expand(list);
  const remove = () => {
    box.closest('fieldset').lastChild.focus();
    box.remove();
    return false;
  };
  const box = h('div', { class: 'span' },
    h('input', { type: 'hidden', name: 'span', value: id }),
    h('div', { class: 'days' }, days.map((value, i) => h('label', null,
      h('input', { type: 'checkbox', name: 'days' + id, value, checked: chosen.includes(value) }), dayName(i, 'short')))),
    h('div', { class: 'clocks' }, field(t('Opens'), 'from' + id, from, { type: 'time', required: true }),
      field(t('Closes'), 'to' + id, to, { type: 'time', required: true }), button(t('Remove'), remove, { class: 'plain' })));
  return box;
}

/** @type {import('../../editor.js').Field} */
export const timesField = {
  draw({ times }) {
    let next = times.length;
    const rows = h('div', null, times.map(row));
    const add = () => {
      rows.appendChild(row(rows.children.length ? 'sat 09:00-13:00' : 'mon-fri 09:00-17:00', next++)).querySelector('label input').focus();
      return false;
    };
    return h('fieldset', { class: 'opening-times' }, h('legend', null, t('Opening times')), rows,
      h('small', null, t('Add times for other days, or for after a lunch break.'), ' ', t('Without any, you are always open.')),
      button(t('Add times'), add));
  },
  read: form => ({
    times: form.getAll('span').map(id => {
      if (!form.has('days' + id)) throw new FieldError('days' + id, t('Choose at least one day.'));
      return `${form.getAll('days' + id).join(',')} ${form.get('from' + id)}-${form.get('to' + id)}`;
    }),
  }),
};
