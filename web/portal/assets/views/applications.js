// Applications: the list, #/applications/ID, and #/applications/new, optionally followed by the name of a ready-made script.

import { edit, get, path } from '../api.js';
import { ask } from '../dialogs.js';
import { button, h } from '../dom.js';
import { t } from '../i18n.js';
import { removeObject } from '../editor.js';
import { Listing } from '../listing.js';
import { facts, head, link, panel } from '../parts.js';
import { day } from '../words.js';
import { applicationForm, checkScript, exampleTitle, showSecret } from './applications/form.js';
import { notChecked } from './applications/scripteditor.js';
import { backTo, customerOf, emptyList, isOperator, mayChange, onlyAccount, pageOf, titleFor } from './office/frame.js';

/** @typedef {import('./applications/form.js').Application} Application */
/** @typedef {import('./applications/form.js').Example} Example */
/** @typedef {import('./office/frame.js').Customer} Customer */
/** @typedef {{page: import('../listing.js').Page<Application>, examples: Example[], customer?: Customer}} List */
/** @typedef {{application: Application, report: import('./applications/form.js').Report, examples: Example[]}} Detail */

export const every = 0;

const listing = new Listing(t('Search applications'));

/**
 * @param {string[]} rest
 * @returns {Promise<List | Detail>}
 */
export async function load(...rest) {
  const [customer, { items: examples }] = await Promise.all([customerOf(rest), get('/scripts/examples')]);
  const [id, example] = customer ? rest.slice(2) : rest;
  if (!id) return { customer, examples, page: await listing.load('/applications', { customer: customer?.id }) };
  const application = id !== 'new' ? await get(path('applications', id)) : {
    customerId: customer?.id, accountName: await onlyAccount(customer?.id),
    script: mayChange() ? examples.find((/** @type {Example} */ e) => e.name === example)?.script : '',
  };
  return { application, examples, report: await checkScript(application).catch(notChecked) };
}

/** @param {List | Detail} data */
export const draw = data => 'application' in data ? drawApplication(data) : drawList(data);

/** @param {Application} application */
function controlledBy({ url, script }) {
  if (url === 'client:') return script ? t('A connected client, or else a script') : t('A connected client');
  if (url) return script ? t('A server, or else a script') : t('A server');
  return t('A script');
}

/** @param {List} list */
function drawList({ page, examples, customer }) {
  /** @type {import('../listing.js').Column<Application>[]} */
  const columns = [
    [t('Name'), a => link(path('applications', a.id), a.name)], [t('Account'), a => a.accountName], [t('Added'), a => day(a.createdAt)],
  ];
  if (mayChange()) columns.splice(1, 0, [t('Controlled by'), controlledBy]);
  if (isOperator() && !customer) columns.push([t('Customer'), a => a.customerName]);
  const form = pageOf('applications', customer) + '/new';
  const card = (/** @type {Example} */ example) => link(form + path(example.name),
    [h('strong', null, exampleTitle(example)), h('span', { class: 'soft' }, example.description)], { class: 'card' });
  return [
    head(titleFor(t('Applications'), customer), mayChange() && link(form, t('New application'), { class: 'button main' })),
    listing.draw(page, columns, emptyList(
      t('An application controls a call, as a voice menu does. It is a script, or a server of your own.'),
      mayChange() && link(form, t('Add the first application'), { class: 'button main' }))),
    mayChange() && h('section', { key: 'examples' }, h('h2', null, t('Ready-made scripts')),
      h('div', { class: 'cards examples' }, examples.map(card))),
  ];
}

/** @param {string} address of the application in the API */
async function renewSecret(address) {
  const consequence = t('Requests to your server are signed with the new one at once.');
  if (!await ask(t('Generate a new secret?'), consequence, t('Generate'), true)) return;
  await showSecret((await edit(address, { newSecret: true })).secret);
}

/** @param {Detail} detail */
function drawApplication({ application, report, examples }) {
  const { id, name = t('New application') } = application, address = path('applications', id);
  const remove = async () => {
    if (await removeObject(name, address, t('This fails while an access number leads to it.'))) location.hash = '/applications';
    return false;
  };
  return [
    backTo('/applications', t('Applications')),
    head(name, id && mayChange() && [button(t('New secret'), () => renewSecret(address)),
      button(t('Remove'), remove, { class: 'danger' })]),
    id && panel(t('General'), facts([
      [t('Account'), application.accountName], [t('Customer'), isOperator() ? application.customerName : ''],
      [t('Added'), day(application.createdAt)],
    ]), h('p', { class: 'soft' }, t('Callers reach it by an access number that the operator assigns to it.'))),
    mayChange() ? applicationForm(application, report, examples)
      : h('p', { class: 'soft' }, t('Read-only users cannot see scripts and URLs.')),
  ];
}
