// Products, which give services their own tariffs: #/products and #/products/ID.

import { edit, get, path, put } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { ask, toast } from '../dialogs.js';
import { button, h, table } from '../dom.js';
import { editObject, picker, removeObject, text } from '../editor.js';
import { Listing } from '../listing.js';
import { finder, head, link } from '../parts.js';
import {
  actions, currencyFormat, formAtNew, international, prefixText, priceTabs, refuseTaken, serviceField, services, tabs,
} from './pricing/common.js';

/** @typedef {{service: string, prefix?: string, tariff: string, tariffName?: string}} Service */
/** @typedef {{id: string, name: string, currency: string, services: Service[]}} Product */

export const every = 0;

export const open = formAtNew(add);

const products = new Listing('Search products');

/** @param {string} [id] */
export const load = id => id && id !== 'new' ? get(path('products', id)) : products.load('/products');

/** @param {Product | import('../listing.js').Page<Product>} data */
export const draw = data => 'items' in data ? list(data) : details(data);

/** @param {import('../listing.js').Page<Product>} page */
const list = page => [
  head('Products', button('New product', add, { class: 'main' })),
  tabs('/products', priceTabs),
  products.draw(page, [
    ['Name', p => link(path('products', p.id), p.name)],
    ['Currency', p => p.currency],
    ['Services', p => [...new Set(p.services.map(s => services[s.service]))].join(', ') || 'None'],
    ['', p => actions(button('Rename', () => rename(p)), button('Remove', () => drop(p)))],
  ], ['A product combines tariffs, such as one for conferencing and another for outbound calls. Accounts with a single tariff need none. ',
    link('/products/new', 'Add a product'), '.']),
];

/** @param {Product} p */
function details(p) {
  /** @type {import('../listing.js').Column<Service>[]} */
  const columns = [
    ['Service', s => services[s.service]],
    ['Prefix', s => prefixText(s.prefix)],
    ['Tariff', s => link(path('tariffs', s.tariff), s.tariffName)],
    ['', s => actions(button('Edit', () => editService(p, s)), button('Remove', () => removeService(p, s)))],
  ];
  return [
    head(p.name, button('Rename', () => rename(p)), button('Add service', () => editService(p), { class: 'main' })),
    h('p', { class: 'soft' }, `Prices are in ${p.currency}. A service that is not listed here is charged by the account’s own tariff.`),
    p.services.length > 10 && finder('Search services', 'tbody tr'),
    table('The longest matching prefix applies.', columns, p.services.map(s => ({ ...s, id: keyOf(s) })),
      'This product has no services yet. Add one, and choose its tariff.'),
  ];
}

const inputs = inputsOf('products');
const nameField = inputs.one('name', { autocomplete: 'off' });
const currencyField = inputs.one('currency', currencyFormat);

async function add() {
  const added = await editObject('New product', [nameField, currencyField], {}, async ({ name, currency }) => {
    await refuseTaken(path('products', name), 'product');
    return put(path('products', name), { currency: currency.toUpperCase(), services: [] });
  }, 'Add');
  if (added) location.hash = path('products', added.id);
}

/** @param {Product} p */
async function rename(p) {
  if (await editObject(`Rename ${p.name}`, [nameField], p, values => edit(path('products', p.id), values))) toast('Saved.');
}

/** @param {Product} p */
const drop = p => removeObject(p.name, path('products', p.id), 'This fails while an account uses it. Its tariffs are kept.');

const keyOf = (/** @type {Service} */ s) => `${s.service}/${s.prefix ?? ''}`;

/**
 * replaceService reads the product again, so that the changes of others are kept.
 * @param {Product} p
 * @param {Service | undefined} old
 * @param {...import('../editor.js').Values} added
 */
async function replaceService(p, old, ...added) {
  /** @type {Product} */
  const latest = await get(path('products', p.id));
  const kept = latest.services.filter(s => !old || keyOf(s) !== keyOf(old))
    .map(({ service, prefix, tariff }) => ({ service, prefix: international(prefix), tariff }));
  return put(path('products', p.id), { currency: p.currency, services: [...kept, ...added] });
}

/**
 * @param {Product} p
 * @param {Service} [old] absent for a new one
 */
async function editService(p, old) {
  const fields = [
    serviceField,
    text('Prefix', 'prefix', { type: 'tel', maxlength: 64, placeholder: 'All numbers', says: 'With the country code, such as +49.' }),
    picker('Tariff', 'tariff', { path: '/tariffs' }, { required: true, says: `One with prices in ${p.currency}.` }),
  ];
  const initial = old ? { ...old, prefix: international(old.prefix), tariff: old.tariffName } : {};
  const save = (/** @type {import('../editor.js').Values} */ values) => replaceService(p, old, values);
  if (await editObject(old ? 'Edit service' : 'Add service', fields, initial, save, old ? 'Save' : 'Add')) toast('Saved.');
}

/**
 * @param {Product} p
 * @param {Service} s
 */
async function removeService(p, s) {
  const question = `Remove ${services[s.service].toLowerCase()} for ${prefixText(s.prefix).toLowerCase()}?`;
  if (!await ask(question, 'A shorter prefix of this product then applies, or else the account’s own tariff.', 'Remove', true)) return;
  await replaceService(p, s);
  toast('Removed the service.');
}
