// What the pages for prices, carriers and call rules share.

import { get, Refused } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { h } from '../../dom.js';
import { text } from '../../editor.js';
import { t } from '../../i18n.js';
import { link } from '../../parts.js';
import { tables } from '../../tables.js';
import { FieldError } from '../../fielderrors.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {import('../../editor.js').Field} Field */

/** @type {Record<string, string>} */
export const services = Object.fromEntries(tables.rates.find(i => i.path === 'service')?.choices ?? []);

export const serviceField = inputsOf('rates').one('service');

/** currencyFormat also accepts lower case, which the forms convert. */
export const currencyFormat = { pattern: '[A-Za-z]{3}', title: 'Three letters, such as EUR' };

/**
 * international returns a stored prefix as the API must get it back. Without the plus, it could be read as a national number.
 * @param {string} [prefix]
 */
export const international = prefix => prefix ? '+' + prefix : '';

/** @param {string} [prefix] */
export const prefixText = prefix => international(prefix) || t('All numbers');

/**
 * tabs links related pages.
 * @param {string} current the address of the page that is shown
 * @param {Record<string, string>} titles by address
 */
export const tabs = (current, titles) => h('nav', { class: 'views', 'aria-label': 'Lists' },
  Object.entries(titles).map(([to, title]) => link(to, title, { 'aria-current': to === current && 'page' })));

export const priceTabs = { '/tariffs': 'Tariffs', '/products': 'Products', '/tariffs/removed': 'Removed tariffs' };

export const networkTabs = { '/carriers': 'Carriers and routes', '/call-rules': 'Call rules', '/push-gateways': 'Push gateways' };

/** @param {...unknown} buttons */
export const actions = (...buttons) => h('div', { class: 'actions trailing' }, buttons);

/**
 * pair puts fields side by side.
 * @param {...Field} fields
 * @returns {Field}
 */
export const pair = (...fields) => ({
  draw: o => h('div', { class: 'pair' }, fields.map(f => f.draw(o))),
  read: form => Object.assign({}, ...fields.map(f => f.read(form))),
});

/**
 * zoneField suggests the browser's time zones.
 * @param {string} label
 * @returns {Field}
 */
export function zoneField(label) {
  const input = text(label, 'zone', { list: 'zones', maxlength: 64, placeholder: 'UTC', autocomplete: 'off' });
  const zones = () => h('datalist', { id: 'zones' }, Intl.supportedValuesOf('timeZone').map(value => h('option', { value })));
  return { draw: o => [input.draw(o), zones()], read: input.read };
}

/**
 * formAtNew returns a page's open function, which shows a form if the address is #/PAGE/new, or #/PAGE/new/PRESET.
 * @param {(preset?: string) => Promise<unknown>} add
 */
export const formAtNew = add => (/** @type {() => void} */ redraw) => {
  const [page, what, preset] = location.hash.split('/').slice(1);
  if (what === 'new') {
    history.replaceState(null, '', '#/' + page);
    add(preset).then(redraw);
  }
  return () => document.querySelector('dialog')?.close();
};

/**
 * refuseTaken throws if an object exists, because PUT would replace it.
 * @param {string} address
 * @param {string} kind
 */
export async function refuseTaken(address, kind) {
  const existing = await get(address).catch(e => {
    if (!(e instanceof Refused && e.status === 404)) throw e;
  });
  if (existing) throw new FieldError('name', `There is already a ${kind} named ${existing.name}. Choose another name.`);
}
