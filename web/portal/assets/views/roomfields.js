// The inputs of the room form that the node describes: its Go package api/fields has their labels, types and defaults.

import { isEmployee, me } from '../api.js';
import { h } from '../dom.js';
import { field, choice, tick } from '../forms.js';
import { t } from '../i18n.js';
import { keyActions, newRoom, tables } from '../tables.js';

/** @typedef {import('../tables.js').Input} Field its path is also the name of its input */

/** @typedef {Record<string, any>} Room a room, or some of its settings, as the API has it */

const forManagers = ['homeSite', 'afterCut', 'recording.announce', 'recording.retentionDays'];

/** describe returns the fields that the user may edit, and the in-call key actions. */
export function describe() {
  const mayEdit = (/** @type {Field} */ f) => f.operatorOnly ? me.role === 'operator' : !isEmployee() || !forManagers.includes(f.path);
  return { fields: tables.rooms.filter(mayEdit), keys: keyActions };
}

/**
 * defaults returns the settings of a new room.
 * @param {Field[]} fields
 */
export const defaults = fields => collect(fields, f => valueAt(newRoom, f.path));

/**
 * inputs returns the inputs of a section: first those that the layout names, then the others.
 * @param {Field[]} fields
 * @param {Room} room
 * @param {string} section
 * @param {(string | string[])[]} layout paths; two in a list stand side by side
 */
export function inputs(fields, room, section, ...layout) {
  const own = fields.filter(f => f.section === section);
  /** @param {string} path */
  const one = path => own.filter(f => f.path === path).map(f => input(f, valueAt(room, path)));
  const others = own.map(f => f.path).filter(path => !layout.flat().includes(path));
  return [...layout, ...others].map(row => Array.isArray(row) ? h('div', { class: 'pair' }, row.map(one)) : one(row));
}

/**
 * read returns the settings that the inputs hold.
 * @param {Field[]} fields
 * @param {Room} room as it was loaded
 * @param {HTMLFormElement} form
 */
export const read = (fields, room, form) => collect(fields, f => {
  const { value, checked } = /** @type {HTMLInputElement} */ (form.elements.namedItem(f.path));
  if (f.kind === 'bool') return checked;
  if (f.kind === 'int') return Number(value);
  return value.trim() || (valueAt(room, f.path) ? '' : undefined); // a text that stays empty is not sent
});

/**
 * @param {Field} f
 * @param {any} value
 */
function input(f, value) {
  const label = t(f.label), says = f.hint && t(f.hint);
  switch (f.kind) {
    case 'bool': return tick(label, f.path, value, { says });
    case 'enum': return choice(label, f.path, value, f.choices?.map(([choice, text]) => [choice, t(text)]), { says });
    case 'int': return field(label, f.path, f.zeroIsBlank ? value || '' : value, { says, type: 'number', min: f.min, max: f.max });
    default: return field(label, f.path, value, { says, maxlength: f.maxLength });
  }
}

/**
 * @param {Room} room
 * @param {string} path
 * @returns {any}
 */
const valueAt = (room, path) => path.split('.').reduce((within, name) => within?.[name], room);

/**
 * collect builds an object with a value at the path of each field.
 * @param {Field[]} fields
 * @param {(f: Field) => unknown} valueOf
 */
function collect(fields, valueOf) {
  /** @type {Room} */
  const room = {};
  for (const f of fields) {
    const names = f.path.split('.');
    const within = names.slice(0, -1).reduce((outer, name) => (outer[name] ??= {}), room);
    within[names[names.length - 1]] = valueOf(f);
  }
  return room;
}
