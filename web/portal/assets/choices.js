// Fields for editor.js that choose between sets of fields, or several items of a list.

import { button, h } from './dom.js';
import { drawFields, picker, readFields } from './editor.js';
import { choice, tick } from './forms.js';
import { t } from './i18n.js';

/** @typedef {import('./editor.js').Field} Field */

/** @typedef {{value: string, text: string, says: string, fields: (Field | false)[]}} Variant */

/**
 * variants is a select, followed by the explanation and the fields of the selected variant.
 * @param {string} label
 * @param {string} name
 * @param {Variant[]} list
 * @returns {Field}
 */
export function variants(label, name, list) {
  const find = (/** @type {unknown} */ value) => list.find(v => v.value === value) ?? list[0];
  return {
    draw(o) {
      const details = (/** @type {Variant} */ v) => h('div', { class: 'variant' }, h('small', null, v.says), drawFields(v.fields, o));
      const box = h('div', { 'aria-live': 'polite' }, details(find(o[name])));
      const onchange = (/** @type {{target: HTMLSelectElement}} */ { target }) => box.replaceChildren(details(find(target.value)));
      return h('div', null, choice(label, name, o[name], list.map(v => [v.value, v.text]), { onchange }), box);
    },
    read: form => ({ [name]: form.get(name), ...readFields(find(form.get(name)).fields, form) }),
  };
}

/**
 * multiPicker is a picker for a list of names. Each added name becomes a checkbox, which takes it out again.
 * @param {string} label
 * @param {string} name
 * @param {Parameters<typeof picker>[2]} source
 * @returns {Field}
 */
export const multiPicker = (label, name, source) => ({
  draw(o) {
    const item = (/** @type {string} */ value) => tick(value, name, true, { value });
    const chosen = h('div', null, (o[name] ?? []).map(item));
    const add = () => {
      const input = entry.querySelector('input'), value = input.value.trim();
      if (value) chosen.append(item(value));
      input.value = '';
      input.focus();
      return false;
    };
    const entry = h('div', { class: 'entry' }, picker(label, name, source).draw({}), button(t('Add another'), add));
    return h('div', { role: 'group', 'aria-label': label }, entry, chosen);
  },
  read: form => ({ [name]: [...new Set(form.getAll(name).map(value => String(value).trim()).filter(Boolean))] }),
});
