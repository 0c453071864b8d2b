// Fields of forms, each with its label and, where a word is needed, a hint.

import { h } from './dom.js';
import './fielderrors.js';

const hint = (name, text) => text && h('small', { id: 'hint-' + name }, text);

/** field is a line of text, a number, a date. Attributes are those of the input. */
export const field = (label, name, value, { says, ...attributes } = {}) => h('label', null, label,
  h('input', { name, value, 'aria-describedby': says && 'hint-' + name, ...attributes }), hint(name, says));

/** lines is a text of several lines. */
export const lines = (label, name, value, { says, ...attributes } = {}) => h('label', null, label,
  h('textarea', { name, rows: 3, 'aria-describedby': says && 'hint-' + name, ...attributes }, value), hint(name, says));

/** choice is one of several: [value, text]. */
export const choice = (label, name, value, options, { says, ...attributes } = {}) => h('label', null, label,
  h('select', { name, 'aria-describedby': says && 'hint-' + name, ...attributes }, options.map(([v, text]) => h('option', { value: v, selected: v === value }, text))), hint(name, says));

/** tick is something that is so or not. */
export const tick = (label, name, on, { says, ...attributes } = {}) => h('div', { class: 'tick' },
  h('label', null, h('input', { type: 'checkbox', name, checked: on, 'aria-describedby': says && 'hint-' + name, ...attributes }), label), hint(name, says));

/** group is a part of a form with a title of its own. */
export const group = (title, ...fields) => h('fieldset', { class: 'panel' }, h('legend', null, h('h2', null, title)), fields);

/** fold is a group that opens when somebody wants it; fielderrors.js opens it if something in it is wrong. */
export const fold = (title, ...fields) => h('details', { class: 'panel' }, h('summary', null, h('h2', null, title)), fields);

/** changed is what is different between two settings, or undefined. */
export function changed(old, now) {
  const out = {};
  for (const [name, value] of Object.entries(now)) {
    const before = old?.[name];
    if (value === undefined || JSON.stringify(value) === JSON.stringify(before)) continue;
    const inner = value && before && typeof value === 'object' && !Array.isArray(value) && name !== 'keys';
    const what = inner ? changed(before, value) : value;
    if (what !== undefined) out[name] = what;
  }
  return Object.keys(out).length ? out : undefined;
}
