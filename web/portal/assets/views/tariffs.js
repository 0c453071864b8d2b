// Tariffs: #/tariffs, #/tariffs/removed, and for one of them #/tariffs/ID, #/tariffs/ID/history and #/tariffs/ID/import.

import { edit, get, path, post, put } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, h, time } from '../dom.js';
import { editObject, removeObject } from '../editor.js';
import { Listing } from '../listing.js';
import { head, link } from '../parts.js';
import { actions, currencyFormat, formAtNew, priceTabs, tabs } from './pricing/common.js';
import { importPage } from './pricing/import.js';
import { addRate, blockPrefix } from './pricing/rateform.js';
import { drawRates, loadRates } from './pricing/rates.js';

/** @typedef {{id: string, name: string, currency: string, waiting: 'free' | 'charged', removedAt?: string}} Tariff */
/** @typedef {import('../listing.js').Page<any>} Page */

export const every = 0;

export const open = formAtNew(add);

const tariffs = new Listing('Search tariffs');

/**
 * @param {string} [id]
 * @param {string} [part]
 * @returns {Promise<{tariff?: Tariff, page?: Page}>}
 */
export async function load(id, part) {
  if (!id || id === 'new') return { page: await tariffs.load('/tariffs') };
  if (id === 'removed') return { page: await tariffs.load('/tariffs', { removed: 'true' }) };
  const [tariff, page] = await Promise.all([get(path('tariffs', id)), part === 'import' ? undefined : loadRates(id, part === 'history')]);
  return { tariff, page };
}

/**
 * @param {{tariff?: Tariff, page: Page}} data
 * @param {string} [id]
 * @param {string} [part]
 */
export function draw({ tariff, page }, id, part) {
  if (!tariff) return id === 'removed' ? removedList(page) : list(page);
  return part === 'import' ? importPage(tariff) : details(tariff, page, part === 'history');
}

const tariffLink = (/** @type {Tariff} */ t) => link(path('tariffs', t.id), t.name);

/** @param {Page} page */
const list = page => [
  head('Tariffs', button('New tariff', add, { class: 'main' })),
  tabs('/tariffs', priceTabs),
  tariffs.draw(page, [
    ['Name', tariffLink],
    ['Currency', t => t.currency],
    ['Waiting guests', t => t.waiting === 'free' ? 'Free' : 'Charged'],
    ['', t => actions(button('Edit', () => change(t)), button('Remove', () => drop(t)))],
  ], ['A tariff holds the prices that an account pays, or that a carrier charges you. ',
    link('/tariffs/new', 'Add the first tariff'), '.']),
];

/** @param {Page} page */
const removedList = page => [
  head('Tariffs'),
  tabs('/tariffs/removed', priceTabs),
  tariffs.draw(page, [
    ['Name', tariffLink],
    ['Currency', t => t.currency],
    ['Removed', t => time(t.removedAt)],
    ['', t => actions(button('Restore', () => restore(t)))],
  ], 'Tariffs that you remove are listed here, and can be restored with their rates.'),
];

/**
 * @param {Tariff} t
 * @param {Page} rates
 * @param {boolean} history
 */
function details(t, rates, history) {
  const here = path('tariffs', t.id);
  const buttons = t.removedAt ? button('Restore', () => restore(t), { class: 'main' }) : [
    button('Edit tariff', () => change(t)),
    button('Block prefix', () => blockPrefix(t)),
    link(here + '/import', 'Import price list', { class: 'button' }),
    button('New rate', () => addRate(t, rates.items.at(-1)?.service), { class: 'main' }),
  ];
  return [
    head(t.name, buttons),
    h('p', { class: 'soft' }, t.removedAt ? 'This tariff is removed. ' : '', `Prices are in ${t.currency}. `,
      `Guests who wait for the moderator are ${t.waiting === 'free' ? 'not ' : ''}charged.`),
    tabs(history ? here + '/history' : here, { [here]: 'Rates', [here + '/history']: 'History' }),
    drawRates(t, rates, history),
  ];
}

const inputs = inputsOf('tariffs');
const nameField = inputs.one('name', { autocomplete: 'off' });
const currencyField = inputs.one('currency', currencyFormat);
const waitingField = inputs.one('waiting');

async function add() {
  const save = (/** @type {Record<string, string>} */ values) => post('/tariffs', { ...values, currency: values.currency.toUpperCase() });
  const added = await editObject('New tariff', [nameField, currencyField, waitingField], {}, save, 'Add');
  if (added) location.hash = path('tariffs', added.id);
}

/** @param {Tariff} t */
async function change(t) {
  const saved = await editObject(`Edit ${t.name}`, [nameField, waitingField], t, async ({ name, waiting }) => {
    if (name !== t.name) await edit(path('tariffs', t.id), { name });
    if (waiting !== t.waiting) await put(path('tariffs', t.id, 'waiting'), { waiting });
    return true;
  });
  if (saved) toast('Saved.');
}

/** @param {Tariff} t */
const drop = t => removeObject(t.name, path('tariffs', t.id),
  'This fails while an account, product or carrier uses it. You can restore it under Removed tariffs.');

/** @param {Tariff} t */
async function restore(t) {
  await post(path('tariffs', t.id, 'restore'));
  toast(`Restored ${t.name}.`);
}
