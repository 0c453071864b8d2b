// Export and erasure of the data of a phone number, a user or a customer.

import { get, me, path, post, request } from '../api.js';
import { ask, toast } from '../dialogs.js';
import { button, h, table, time, word } from '../dom.js';
import { checkbox, editObject, filled, picker, select, text } from '../editor.js';
import { Listing, query } from '../listing.js';
import { facts, head, link, panel, save } from '../parts.js';
import { number } from '../words.js';
import { isOperator } from './office/frame.js';

/**
 * @typedef {object} Erasure
 * @property {string} id
 * @property {'number' | 'user' | 'customer'} kind
 * @property {boolean} dryRun
 * @property {'running' | 'waiting' | 'done'} state
 * @property {string} requestedAt
 * @property {Record<string, number>} records
 * @property {{kind: string, name?: string}[]} [inUse]
 * @property {Deferral[]} [deferred]
 * @property {string[]} [kept]
 */

/** @typedef {{kind: string, until?: string, holds?: string[]}} Deferral */

/** @typedef {import('../editor.js').Values} Values */

export let every = 2000;

const listing = new Listing('erasures');

const kinds = { number: 'Phone number', user: 'User', customer: 'Whole customer' };

/** @type {{id: string, name: string, subject: Values} | undefined} the last dry run, because the API does not keep its subject */
let preview;

/** @param {string} [id] */
export async function load(id) {
  const erasure = id && await get(path('erasures', id));
  every = { done: 0, waiting: 15000 }[/** @type {'done' | 'waiting'} */ (erasure?.state)] ?? 2000;
  return erasure ? { erasure } : { page: await listing.load('/erasures', { newest: 'true' }) };
}

/** @param {boolean} wholeCustomer */
const fields = wholeCustomer => [
  select('Data of', 'kind', Object.entries(kinds).filter(([kind]) => wholeCustomer || kind !== 'customer')),
  text('Number or user', 'who', { maxlength: 128, autocomplete: 'off', says: 'A phone number, a SIP username or an e-mail address.' }),
  isOperator() && picker('Customer', 'customer', { path: '/customers' }, { says: 'Also a removed one. Empty: all customers.' }),
  checkbox('Unlisted: a SIP user who was removed long ago', 'unlisted'),
];

/** @param {string} name */
async function findCustomer(name) {
  const { items } = await get('/customers' + query({ name }));
  if (items.length !== 1) throw new Error(`${items.length} customers are called ${name}. Choose one of the suggestions.`);
  return items[0].id;
}

/** @param {Values} values */
async function subjectOf({ kind, who, customer, unlisted }) {
  if (kind === 'customer' && who) throw new Error('For a whole customer, leave the number or user empty.');
  if (kind !== 'customer' && !who) throw new Error('Enter the number or the user.');
  return filled({ [kind]: who, unlisted, customerId: customer ? await findCustomer(customer) : me.customerId ?? '' });
}

const exportData = () => editObject('Export personal data', fields(true), {}, async values => {
  const answer = await request('POST', '/personal-data/export', await subjectOf(values));
  save(await answer.blob(), 'personal-data.zip');
  toast('Exported.');
}, 'Export');

async function dryRun() {
  preview = await editObject('Erase personal data', fields(isOperator()), {}, async values => {
    const subject = await subjectOf(values);
    const { id } = await post('/erasures', { ...subject, dryRun: true });
    return { id, subject, name: values.who || values.customer };
  }, 'Start a dry run');
  if (preview) location.hash = path('personal-data', preview.id);
}

async function erase() {
  const chosen = preview;
  if (!chosen || !await ask(`Erase the data of ${chosen.name}?`, 'This cannot be undone, not even from a backup.', 'Erase', true)) return;
  preview = undefined;
  location.hash = path('personal-data', (await post('/erasures', chosen.subject)).id);
}

/** @param {Erasure} e */
const title = e => e.dryRun ? 'Dry run' : 'Erasure';

/** @param {Erasure} e */
const state = e => ({ running: 'Running', waiting: word('Waiting for calls to end', 'warn'),
  done: e.deferred ? 'Done, with deferred records' : 'Done' })[e.state];

/** @param {Deferral} d */
function deferredUntil(d) {
  if (d.holds) return link('/retention', 'Until their legal holds are removed');
  return d.until ? h('span', null, 'Until ', time(d.until)) : 'Until your provider releases them';
}

/** @param {string} words */
const sentence = words => words[0].toUpperCase() + words.slice(1).replaceAll('-', ' ');

/** @param {Erasure} e */
function drawErasure(e) {
  const records = Object.entries(e.records)
    .map(([kind, n]) => [kind === 'recordings' ? 'Whole recordings' : sentence(kind), number(n)]);
  const previewed = preview?.id === e.id;
  return [
    head(title(e), link('/personal-data', 'All requests', { class: 'button' }), previewed && button('Erase', erase, { class: 'danger' })),
    panel('Request', facts([['Data of', previewed ? preview?.name : kinds[e.kind]], ['When', time(e.requestedAt)], ['State', state(e)]])),
    panel(e.dryRun ? 'Would be erased' : 'Erased', records.length > 0 ? facts(records) : h('p', { class: 'empty' }, 'No records.')),
    e.deferred && panel('Deferred',
      h('p', null, 'These records are kept for disputes and tracebacks. An erasure removes them afterwards, without another request.'),
      facts(e.deferred.map(d => [sentence(d.kind), deferredUntil(d)]))),
    e.kept && panel('The provider’s own entries', h('p', null, 'Only the provider can erase these.'),
      h('ul', null, e.kept.map(kind => h('li', null, sentence(kind))))),
    e.inUse && panel('Still in the configuration', h('p', null, 'An erasure leaves these. Change or remove them first.'),
      h('ul', null, e.inUse.map(use => h('li', null, sentence(use.kind), ' ', use.name)))),
  ];
}

/** @param {{erasure: Erasure} | {page: import('../listing.js').Page<Erasure>}} data */
export function draw(data) {
  if ('erasure' in data) return drawErasure(data.erasure);
  /** @type {import('../listing.js').Column<Erasure>[]} */
  const columns = [
    ['Request', e => link(path('personal-data', e.id), title(e))],
    ['Data of', e => kinds[e.kind]],
    ['When', e => time(e.requestedAt)],
    ['State', state],
  ];
  return [
    head('Personal data', button('Export', exportData), button('New erasure', dryRun, { class: 'main' })),
    table('Erasures, newest first. Their numbers and names are not kept.', columns, data.page.items, 'Nothing has been erased.'),
    listing.pager(data.page),
  ];
}
