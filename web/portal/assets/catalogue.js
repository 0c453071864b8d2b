// Makes the fields of dialogs from the catalogue's tables, which have their labels, hints, types and limits.

import { me } from './api.js';
import { amount, checkbox, integer, list, picker, select, text } from './editor.js';
import { tables } from './tables.js';
import { t } from './i18n.js';

/** @typedef {import('./editor.js').Field} Field */
/** @typedef {import('./tables.js').Input} Input */

/** @typedef {import('./editor.js').Attributes & {label?: string}} Changes of one form to an input, such as another hint */

/**
 * inputsOf returns the inputs of a resource. Each reads and writes the last part of its path.
 * @param {string} resource such as accounts
 */
export const inputsOf = resource => ({
  /** @type {(path: string, changes?: Changes) => Field} */
  one(path, changes) {
    const input = tables[resource].find(i => i.path === path);
    if (!input) throw new Error(`The table of ${resource} has no input ${path}.`);
    return fieldOf(input, changes);
  },

  /** @type {(section: string, changes?: (input: Input) => Changes | false) => Field[]} */
  section: (section, changes) => tables[resource]
    .filter(i => i.section === section && (!i.operatorOnly || me.role === 'operator'))
    .map(i => fieldOf(i, changes?.(i) || {})),
});

/**
 * @param {Input} input
 * @param {Changes} [changes]
 * @returns {Field}
 */
function fieldOf(input, { label = t(input.label), ...changes } = {}) {
  const name = input.path.slice(input.path.lastIndexOf('.') + 1);
  const attributes = { says: input.hint && t(input.hint), required: input.required, ...changes };
  const limited = { maxlength: input.maxLength, ...attributes };
  switch (input.kind) {
    case 'bool': return checkbox(label, name, attributes);
    case 'enum': return select(label, name, (input.choices ?? []).map(([value, words]) => [value, t(words)]), attributes);
    case 'int': case 'duration': return integer(label, name, { min: input.min ?? 0, max: input.max, ...attributes });
    case 'money': return amount(label, name, attributes);
    case 'list': return list(label, name, attributes);
    case 'reference': return picker(label, name, { path: input.source ?? '' }, attributes);
    case 'phone': return text(label, name, { type: 'tel', ...limited });
    case 'secret': return text(label, name, { type: 'password', autocomplete: 'new-password', ...limited });
    default: return text(label, name, limited);
  }
}
