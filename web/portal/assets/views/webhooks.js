// Webhooks and their deliveries. The addresses are #/webhooks and #/webhooks/ID, and for operators #/webhooks/of/CUSTOMER and
// #/webhooks/of/CUSTOMER/ID.

import { get, all, me, post, remove, path, Refused } from '../api.js';
import { h, table, button, word, time } from '../dom.js';
import { head, panel, link, facts } from '../parts.js';
import { ask, toast } from '../dialogs.js';
import { Listing, query } from '../listing.js';
import { addOnOpen, breadcrumbs, customerLink, isOperator } from './customers/common.js';
import { addWebhook, rotateSecret } from './webhookforms.js';

export const every = 5000;

const webhooks = new Listing('webhooks'), sent = new Listing('deliveries');

export async function load(...rest) {
  const [customer, id] = rest[0] === 'of' ? rest.slice(1) : [undefined, rest[0]];
  if (!id || id === 'new') {
    const [list, owner] = await Promise.all([webhooks.load('/webhooks', { customer }), customer && get(path('customers', customer))]);
    return { list, owner };
  }
  const [list, deliveries] = await Promise.all([all('/webhooks' + query({ customer })),
    sent.load(path('webhooks', id, 'deliveries'), { newest: 'true' })]);
  const hook = list.find(w => w.id === id);
  if (!hook) throw new Refused(404, 'The webhook was not found.');
  return { hook, deliveries };
}

const may = () => me.role !== 'readonly';

export const open = addOnOpen('webhooks', addWebhook, may);

const events = w => w.events.length ? w.events.join(', ') : 'All account events';
const states = { delivered: ['delivered', 'good'], waiting: ['pending', 'warn'], 'given-up': ['failed', 'bad'] };
const listOf = w => isOperator() ? path('webhooks', 'of', w.customerId) : '/webhooks';

export const draw = ({ list, owner, hook, deliveries }) => hook ? one(hook, deliveries) : [
  owner && isOperator() && breadcrumbs(['/customers', 'Customers'], [path('customers', owner.id), owner.name]),
  head(owner ? `Webhooks of ${owner.name}` : 'Webhooks', may() && button('New webhook', () => addWebhook(owner?.name), { class: 'main' })),
  webhooks.draw(list, [
    ['URL', w => link(listOf(w) + path(w.id), w.url || 'hidden'), 'url'],
    ...isOperator() && !owner ? [['Customer', customerLink]] : [],
    ['Events', events],
    ['Since', w => time(w.createdAt)],
  ], 'There are no webhooks. A webhook notifies an application of events, such as a low balance or the end of a call.'),
];

const one = (w, deliveries) => [
  breadcrumbs([listOf(w), 'Webhooks']),
  head(w.url || 'Webhook', may() && [button('Send a test', async () => { await post(path('webhooks', w.id, 'tests')); toast('The test is on its way.'); }),
    button('New secret', () => rotateSecret(w.id)), button('Remove', () => drop(w), { class: 'danger' })]),
  panel('Settings', facts([['Customer', isOperator() ? customerLink(w) : ''], ['Events', events(w)], ['Since', time(w.createdAt)],
    ['Old secret valid until', new Date(w.oldSecretUntil) > new Date() ? time(w.oldSecretUntil) : '']])),
  panel('Deliveries in the last 30 days', table('', [
    ['Event', d => d.type],
    ['Happened', d => time(d.at)],
    ['State', d => [word(...states[d.state]), d.error && h('small', null, d.error)]],
    ['Attempts', d => d.attempts],
    ['Next attempt', d => time(d.next)],
  ], deliveries.items, 'Nothing yet. Send a test to see whether it works.'), sent.pager(deliveries)),
];

async function drop(w) {
  if (!await ask('Remove this webhook?', `${w.url} receives no more events, including pending ones.`, 'Remove', true)) return false;
  await remove(path('webhooks', w.id));
  toast('Removed the webhook.');
  location.hash = listOf(w);
  return false;
}
