// Forms for the API's objects: fields whose values have the API's types, and the dialogs to add, edit and remove an object.

import { get, remove } from './api.js';
import { ask, dialog, toast } from './dialogs.js';
import { h } from './dom.js';
import { choice, field, lines, tick } from './forms.js';
import { query } from './listing.js';
import { t } from './i18n.js';
import { FieldError } from './fielderrors.js';

/** @typedef {Record<string, any>} Values an object of the API, or the body of a request */

/** @typedef {{says?: string} & Record<string, unknown>} Attributes of the input element; says is the hint below it */

/**
 * @typedef {object} Field
 * @property {(object: Values) => unknown} draw
 * @property {(form: FormData) => Values} read returns the field's properties. An empty field gives '', 0, [] or false
 */

const entered = (/** @type {FormData} */ form, /** @type {string} */ name) => String(form.get(name) ?? '').trim();

/** @typedef {(label: string, name: string, attributes?: Attributes) => Field} SimpleField */

/** @type {SimpleField} */
export const text = (label, name, attributes) => ({
  draw: o => field(label, name, o[name], attributes),
  read: form => ({ [name]: attributes?.type === 'password' ? form.get(name) : entered(form, name) }),
});

/** @type {SimpleField} */
export const integer = (label, name, attributes) => ({
  draw: o => field(label, name, o[name] || '', { type: 'number', min: 0, ...attributes }),
  read: form => ({ [name]: Number(entered(form, name)) }),
});

/** @type {SimpleField} an amount of money stays decimal text, and may be typed with a decimal comma */
export const amount = (label, name, attributes) => ({
  draw: o => field(label, name, o[name],
    { inputmode: 'decimal', pattern: ' *-?[0-9]+([.,][0-9]{1,6})? *', title: t('An amount such as 10.50'), ...attributes }),
  read: form => {
    const value = entered(form, name);
    if (/^-?[1-9]\d{0,2},\d{3}$/.test(value)) {
      throw new FieldError(name, t('{value} is ambiguous. Write {whole} or {decimal}.',
        { value, whole: value.replace(',', ''), decimal: value.replace(',', '.') }));
    }
    return { [name]: value.replace(',', '.') };
  },
});

/** @type {SimpleField} */
export const checkbox = (label, name, attributes) => ({
  draw: o => tick(label, name, o[name], attributes),
  read: form => ({ [name]: form.has(name) }),
});

/** @type {SimpleField} a list of strings, separated by commas or line breaks */
export const list = (label, name, attributes) => ({
  draw: o => lines(label, name, (o[name] ?? []).join('\n'), attributes),
  read: form => ({ [name]: entered(form, name).split(/[,\n]/).map(item => item.trim()).filter(Boolean) }),
});

/** @type {(label: string, name: string, options: [value: string, text: string][], attributes?: Attributes) => Field} */
export const select = (label, name, options, attributes) => ({
  draw: o => choice(label, name, o[name], options, attributes),
  read: form => ({ [name]: entered(form, name) }),
});

/**
 * picker is a text field that suggests the names of a list's items, which may be too many for a select. Its value is the name.
 * @param {string} label
 * @param {string} name
 * @param {{path: string, filters?: Record<string, string | undefined>, name?: (item: any) => string}} source a list that can be searched
 * @param {Attributes} [attributes]
 * @returns {Field}
 */
export function picker(label, name, source, attributes) {
  return {
    draw(o) {
      const options = h('datalist', { id: 'options-' + name, own: true });
      let latest = '';
      const suggest = async (/** @type {string} */ search) => {
        latest = search;
        const { items } = await get(source.path + query({ ...source.filters, search: search.trim(), limit: '20' }));
        if (latest !== search) return;
        options.replaceChildren(...items.map((/** @type {Values} */ item) => h('option', { value: source.name?.(item) ?? item.name })));
      };
      const oninput = (/** @type {{target: HTMLInputElement}} */ { target }) => suggest(target.value);
      suggest('').catch(() => {}); // the name can still be typed
      return [field(label, name, o[name], { list: options.id, autocomplete: 'off', maxlength: 255, oninput, ...attributes }), options];
    },
    read: form => ({ [name]: entered(form, name) }),
  };
}

/**
 * section folds fields that are rarely needed.
 * @param {string} title
 * @param {...(Field | false)} fields
 * @returns {Field}
 */
export const section = (title, ...fields) => ({
  draw: o => h('details', { class: 'more' }, h('summary', null, title), drawFields(fields, o)),
  read: form => readFields(fields, form),
});

/**
 * readAs gathers the values of fields in one property, so that a form can pass them on without knowing their names.
 * @type {(name: string, ...fields: Field[]) => Field}
 */
export const readAs = (name, ...fields) => ({
  draw: o => drawFields(fields, o),
  read: form => ({ [name]: readFields(fields, form) }),
});

/** @type {(fields: (Field | false)[], object: Values) => unknown[]} */
export const drawFields = (fields, object) => fields.map(f => f && f.draw(object));

/** @type {(fields: (Field | false)[], form: FormData) => Values} */
export const readFields = (fields, form) => Object.assign({}, ...fields.map(f => f && f.read(form)));

/**
 * filled leaves out empty values, for which the API has defaults.
 * @param {Values} values
 */
export const filled = values => Object.fromEntries(Object.entries(values).filter(([, v]) => v !== '' && v !== 0 && v?.length !== 0));

/**
 * editObject shows a form until save succeeds or the user cancels. The form shows the errors of save.
 * @template T
 * @param {string} title
 * @param {(Field | false)[]} fields
 * @param {Values} object the initial values
 * @param {(values: Values) => Promise<T>} save
 * @param {string} [verb] the button's text
 * @returns {Promise<T | undefined>} the result of save
 */
export async function editObject(title, fields, object, save, verb = t('Save')) {
  /** @type {T | undefined} */
  let saved;
  await dialog(title, drawFields(fields, object), verb, false, async (/** @type {FormData} */ form) => {
    saved = await save(readFields(fields, form));
  });
  for (const warning of /** @type {{warnings?: string[]} | undefined} */ (saved)?.warnings ?? []) {
    toast(t('Warning: {warning}.', { warning }), true);
  }
  return saved;
}

/**
 * removeObject asks first, and reports whether the object was removed.
 * @param {string} name
 * @param {string} path
 * @param {string} consequence
 */
export async function removeObject(name, path, consequence) {
  if (!await ask(t('Remove {name}?', { name }), consequence, t('Remove'), true)) return false;
  await remove(path);
  toast(t('Removed {name}.', { name }));
  return true;
}
