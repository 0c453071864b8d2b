// Webhooks and their deliveries. The addresses are #/webhooks and #/webhooks/ID, and for operators #/webhooks/of/CUSTOMER and
// #/webhooks/of/CUSTOMER/ID.

import { get, all, me, post, remove, path, Refused } from '../api.js';
import { h, table, button, word, time } from '../dom.js';
import { t } from '../i18n.js';
import { head, panel, link, facts } from '../parts.js';
import { ask, toast } from '../dialogs.js';
import { Listing, query } from '../listing.js';
import { addOnOpen, breadcrumbs, customerLink, isOperator } from './customers/common.js';
import { addWebhook, rotateSecret } from './webhookforms.js';

export const every = 5000;

const webhooks = new Listing(t('Search webhooks')), sent = new Listing(t('Search deliveries'));

export async function load(...rest) {
  const [customer, id] = rest[0] === 'of' ? rest.slice(1) : [undefined, rest[0]];
  if (!id || id === 'new') {
    const [list, owner] = await Promise.all([webhooks.load('/webhooks', { customer }), customer && get(path('customers', customer))]);
    return { list, owner };
  }
  const [list, deliveries] = await Promise.all([all('/webhooks' + query({ customer })),
    sent.load(path('webhooks', id, 'deliveries'), { newest: 'true' })]);
  const hook = list.find(w => w.id === id);
  if (!hook) throw new Refused(404, t('The webhook was not found.'));
  return { hook, deliveries };
}

const may = () => me.role !== 'readonly';

export const open = addOnOpen('webhooks', addWebhook, may);

const events = w => w.events.length ? w.events.join(', ') : t('All account events');
const states = { delivered: [t('delivered'), 'good'], waiting: [t('pending'), 'warn'], 'given-up': [t('failed'), 'bad'] };
const listOf = w => isOperator() ? path('webhooks', 'of', w.customerId) : '/webhooks';

export const draw = ({ list, owner, hook, deliveries }) => hook ? one(hook, deliveries) : [
  owner && isOperator() && breadcrumbs(['/customers', 'Customers'], [path('customers', owner.id), owner.name]),
  head(owner ? `Webhooks of ${owner.name}` : t('Webhooks'), may() && button(t('New webhook'), () => addWebhook(owner?.name), { class: 'main' })),
  webhooks.draw(list, [
    [t('URL'), w => link(listOf(w) + path(w.id), w.url || t('hidden')), 'url'],
    ...isOperator() && !owner ? [[t('Customer'), customerLink]] : [],
    [t('Events'), events],
    [t('Since'), w => time(w.createdAt)],
  ], t('There are no webhooks. A webhook notifies an application of events, such as a low balance or the end of a call.')),
];

const one = (w, deliveries) => [
  breadcrumbs([listOf(w), t('Webhooks')]),
  head(w.url || t('Webhook'), may() && [button(t('Send a test'), async () => { await post(path('webhooks', w.id, 'tests')); toast(t('The test is on its way.')); }),
    button(t('New secret'), () => rotateSecret(w.id)), button(t('Remove'), () => drop(w), { class: 'danger' })]),
  panel(t('Settings'), facts([[t('Customer'), isOperator() ? customerLink(w) : ''], [t('Events'), events(w)], [t('Since'), time(w.createdAt)],
    [t('Old secret valid until'), new Date(w.oldSecretUntil) > new Date() ? time(w.oldSecretUntil) : '']])),
  panel(t('Deliveries in the last 30 days'), table('', [
    [t('Event'), d => d.type],
    [t('Happened'), d => time(d.at)],
    [t('State'), d => [word(...states[d.state]), d.error && h('small', null, d.error)]],
    [t('Attempts'), d => d.attempts],
    [t('Next attempt'), d => time(d.next)],
  ], deliveries.items, t('Nothing yet. Send a test to see whether it works.')), sent.pager(deliveries)),
];

async function drop(w) {
  if (!await ask(t('Remove this webhook?'), t('{url} receives no more events, including pending ones.', { url: w.url }), t('Remove'), true)) return false;
  await remove(path('webhooks', w.id));
  toast(t('Removed the webhook.'));
  location.hash = listOf(w);
  return false;
}
