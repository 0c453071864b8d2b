// The wallboard: the live state of a customer's queues, and of the queues of its applications.

import { all, get, me, path, post } from '../api.js';
import { toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { t } from '../i18n.js';
import { editObject, picker } from '../editor.js';
import { query } from '../listing.js';
import { head, link } from '../parts.js';
import { localName } from '../usernames.js';
import { number } from '../words.js';
import { addGroup } from './groups/form.js';
import { callerTable, figures, loadStatus, memberList, queueFigures, stopwatch } from './groups/status.js';
import { chooseCustomer, customerOf, emptyList, groupTabs, isOperator, mayChange, pageOf, tabs, titleFor } from './office/frame.js';

/** @typedef {import('./groups/form.js').Group} Group */
/** @typedef {import('./office/frame.js').Customer} Customer */
/** @typedef {{id: string, name: string, customerId: string}} Account */
/** @typedef {{customer?: Customer, queues: Group[], accounts: Account[], truncated: boolean}} Catalogue */

/**
 * @typedef {object} AppQueue a queue of an account's applications
 * @property {Account} account
 * @property {string} name
 * @property {number} waiting
 * @property {number} longestWaitSeconds
 * @property {number} agentsWaiting
 * @property {number} talking
 */

/**
 * @typedef {object} Board
 * @property {Catalogue} catalogue
 * @property {{group: Group, status?: import('./groups/status.js').Status}[]} queues
 * @property {AppQueue[]} appQueues
 * @property {boolean} partial some nodes have not answered
 */

export const every = 2000;

const most = 24; // queues and accounts, for each takes a request at every refresh
const catalogueLifetime = 30_000; // ms

/** @type {{catalogue: Catalogue, readAt: number} | undefined} */
let cached;
window.addEventListener('hashchange', () => { cached = undefined; }, { capture: true });

/** @type {(rest: string[]) => Promise<Catalogue>} */
async function readCatalogue(rest) {
  const customer = await customerOf(rest);
  const [groups, accounts] = await Promise.all([
    all('/groups' + query({ customer: customer?.id })), get('/accounts' + query({ customer: customer?.id, limit: String(most + 1) })),
  ]);
  const queues = groups.filter(group => group.kind === 'queue').sort((a, b) => a.name.localeCompare(b.name));
  const truncated = Math.max(queues.length, accounts.items.length) > most;
  return { customer, queues: queues.slice(0, most), accounts: accounts.items.slice(0, most), truncated };
}

/**
 * loadCatalogue keeps the last one while the database is unavailable, which the live state does not need.
 * @param {string[]} rest
 */
async function loadCatalogue(rest) {
  const last = cached, address = location.hash;
  if (last && Date.now() - last.readAt < catalogueLifetime) return last.catalogue;
  const catalogue = await readCatalogue(rest).catch(error => {
    if (last && error.status >= 500) return last.catalogue;
    throw error;
  });
  if (address === location.hash) cached = { catalogue, readAt: Date.now() };
  return catalogue;
}

/**
 * @param {string[]} rest
 * @returns {Promise<Board | undefined>} undefined until an operator has chosen a customer
 */
export async function load(...rest) {
  if (me.role === 'operator' && rest[0] !== 'of') return undefined;
  const catalogue = await loadCatalogue(rest);
  const [queues, lists] = await Promise.all([
    Promise.all(catalogue.queues.map(async group => ({ group, status: await loadStatus(group.id) }))),
    Promise.all(catalogue.accounts.map(account => get(path('accounts', account.id, 'queues')))),
  ]);
  const appQueues = lists.flatMap((list, i) =>
    list.items.map((/** @type {AppQueue} */ queue) => ({ ...queue, account: catalogue.accounts[i] })));
  return { catalogue, queues, appQueues, partial: lists.some(list => list.partial) };
}

/** @param {AppQueue} queue */
async function takeNext({ account, name }) {
  const source = { path: '/sip-users', filters: { customer: account.customerId },
    name: (/** @type {any} */ user) => localName(user.username) };
  const fields = [picker(t('SIP user'), 'user', source, { required: true, says: t('The user’s phones ring for the first caller.') })];
  const connect = async (/** @type {import('../editor.js').Values} */ { user }) => {
    await get(path('sip-users', user)); // a wrong name would end the call
    const verbs = [{ verb: 'dial', target: [{ type: 'user', name: user }] }];
    return post(path('accounts', account.id, 'queues', name, 'next'), { verbs });
  };
  if (await editObject(t('Next caller of {name}', { name }), fields, {}, connect, t('Connect'))) toast(t('The phones are ringing.'));
}

/** @param {Board['queues'][number]} queue */
const drawQueue = ({ group, status }) => status && h('section', { class: 'panel', key: group.id },
  h('div', { class: 'title' }, h('h2', null, link(path('groups', group.id), group.name)), h('span', { class: 'soft' }, group.extension)),
  queueFigures(status), status.waiting.length > 0 && callerTable(status.waiting), memberList(group, status.members));

/** @param {AppQueue} queue */
const drawAppQueue = queue => h('section', { class: 'panel', key: `${queue.account.id} ${queue.name}` },
  h('div', { class: 'title' }, h('h2', null, queue.name),
    h('span', { class: 'soft' }, t('Application queue of {name}', { name: queue.account.name }))),
  figures([
    [t('Waiting'), number(queue.waiting), queue.waiting > 0 && 'warn'], [t('Longest wait'), stopwatch(queue.longestWaitSeconds)],
    [t('Agents idle'), number(queue.agentsWaiting)], [t('On a call'), number(queue.talking)],
  ]),
  mayChange() && button(t('Take next caller'), () => takeNext(queue), { disabled: queue.waiting === 0 }));

const toggleFullScreen = () =>
  document.fullscreenElement ? document.exitFullscreen() : document.querySelector('.wallboard')?.requestFullscreen();

/** @param {Board | undefined} board */
export function draw(board) {
  const customer = board?.catalogue.customer, choose = isOperator() && button('Choose a customer', () => chooseCustomer('queues'));
  if (!board) {
    return [head(t('Wallboard')), tabs(groupTabs, 'queues'),
      h('p', { class: 'empty' }, emptyList('The wallboard shows the callers and agents of one customer’s queues.', choose))];
  }
  const cards = [...board.queues.map(drawQueue), ...board.appQueues.map(drawAppQueue)].filter(Boolean);
  const add = mayChange() && button(t('Add a queue'), () => addGroup(customer, 'queue longest-idle'), { class: 'main' });
  return [
    head(titleFor(t('Wallboard'), customer), choose, link(pageOf('call-reports', customer), t('Reports'), { class: 'button' }),
      cards.length > 0 && document.fullscreenEnabled && button(t('Full screen'), toggleFullScreen)),
    tabs(groupTabs, 'queues', customer),
    board.partial && h('p', { class: 'warn' }, t('Some nodes have not answered, so callers may be missing.')),
    cards.length > 0 ? h('div', { class: 'wallboard', key: 'wallboard' }, cards)
      : h('p', { class: 'empty' }, emptyList(t('The wallboard shows each queue’s callers and agents. There are no queues yet.'), add)),
    board.catalogue.truncated
      && h('p', { class: 'soft' }, t('These are the first {most} queues and accounts. Each queue also has its own page.', { most })),
  ];
}
