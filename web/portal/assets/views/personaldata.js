// Export and erasure of the data of a phone number, a user or a customer.

import { get, me, path, post, request } from '../api.js';
import { ask, toast } from '../dialogs.js';
import { button, h, table, time, word } from '../dom.js';
import { rich, t } from '../i18n.js';
import { checkbox, editObject, filled, picker, select, text } from '../editor.js';
import { Listing, query } from '../listing.js';
import { facts, head, link, panel, save } from '../parts.js';
import { number } from '../words.js';
import { isOperator } from './office/frame.js';
import { FieldError } from '../fielderrors.js';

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

const listing = new Listing(t('Search erasures'));

const kinds = { number: t('Phone number'), user: t('User'), customer: t('Whole customer') };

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
  select(t('Data of'), 'kind', Object.entries(kinds).filter(([kind]) => wholeCustomer || kind !== 'customer')),
  text(t('Number or user'), 'who',
    { maxlength: 128, autocomplete: 'off', 'data-field': 'number user', says: t('A phone number, a SIP username or an e-mail address.') }),
  isOperator() && picker(t('Customer'), 'customer', { path: '/customers' }, { says: 'Also a removed one. Empty: all customers.' }),
  checkbox(t('Unlisted: a SIP user who was removed long ago'), 'unlisted'),
];

/** @param {string} name */
async function findCustomer(name) {
  const { items } = await get('/customers' + query({ name }));
  if (items.length !== 1) throw new FieldError('customer', `${items.length} customers are called ${name}. Choose one of the suggestions.`);
  return items[0].id;
}

/** @param {Values} values */
async function subjectOf({ kind, who, customer, unlisted }) {
  if (kind === 'customer' && who) throw new FieldError('who', t('For a whole customer, leave the number or user empty.'));
  if (kind !== 'customer' && !who) throw new FieldError('who', t('Enter the number or the user.'));
  return filled({ [kind]: who, unlisted, customerId: customer ? await findCustomer(customer) : me.customerId ?? '' });
}

const exportData = () => editObject(t('Export personal data'), fields(true), {}, async values => {
  const answer = await request('POST', '/personal-data/export', await subjectOf(values));
  save(await answer.blob(), 'personal-data.zip');
  toast(t('Exported.'));
}, t('Export'));

async function dryRun() {
  preview = await editObject(t('Erase personal data'), fields(isOperator()), {}, async values => {
    const subject = await subjectOf(values);
    const { id } = await post('/erasures', { ...subject, dryRun: true });
    return { id, subject, name: values.who || values.customer };
  }, t('Start a dry run'));
  if (preview) location.hash = path('personal-data', preview.id);
}

async function erase() {
  const chosen = preview;
  if (!chosen) return;
  const question = t('Erase the data of {name}?', { name: chosen.name });
  if (!await ask(question, t('This cannot be undone, not even from a backup.'), t('Erase'), true)) return;
  preview = undefined;
  location.hash = path('personal-data', (await post('/erasures', chosen.subject)).id);
}

/** @param {Erasure} e */
const title = e => e.dryRun ? t('Dry run') : t('Erasure');

/** @param {Erasure} e */
const state = e => ({ running: t('Running'), waiting: word(t('Waiting for calls to end'), 'warn'),
  done: e.deferred ? t('Done, with deferred records') : t('Done') })[e.state];

/** @param {Deferral} d */
function deferredUntil(d) {
  if (d.holds) return link('/retention', t('Until their legal holds are removed'));
  return d.until ? h('span', null, rich('Until {time}', { time: time(d.until) })) : t('Until your provider releases them');
}

/** @type {Record<string, string>} the kinds of records and of settings */
const kindNames = {
  'recordings': t('Recordings'), 'transcript-lines': t('Transcript lines'), 'transcripts': t('Transcripts'),
  'history-events': t('History events'), 'conferences': t('Conferences'), 'ledger-entries': t('Ledger entries'),
  'usage-records': t('Usage records'), 'participants': t('Participants'), 'calls': t('Calls'),
  'webhook-deliveries': t('Webhook deliveries'), 'audited-requests': t('Audited requests'), 'audited-changes': t('Audited changes'),
  'revisions': t('Revisions'), 'customer': t('Customer'), 'account': t('Account'), 'SIP user': t('SIP user'), 'person': t('Person'),
  'token or session': t('Token or session'), 'access number': t('Access number'), 'callback': t('Callback'), 'room': t('Room'),
  'group': t('Group'), 'office settings': t('Office settings'), 'call link': t('Call link'), 'contact': t('Contact'),
  'blocked caller': t('Blocked caller'), 'application': t('Application'), 'webhook': t('Webhook'), 'prompt': t('Prompt'),
  'branding': t('Branding'), 'call rule': t('Call rule'), 'carrier': t('Carrier'), 'trace-steps': t('Trace steps'),
  'voice-mail': t('Voice mail'), 'instant-messages': t('Instant messages'),
  'phone-settings': t('Phone settings'), 'greetings': t('Greetings'),
};

/** @param {string} words */
const sentence = words => kindNames[words] ?? words[0].toUpperCase() + words.slice(1).replaceAll('-', ' ');

/** @param {Erasure} e */
function drawErasure(e) {
  const records = Object.entries(e.records)
    .map(([kind, n]) => [kind === 'recordings' ? t('Whole recordings') : sentence(kind), number(n)]);
  const previewed = preview?.id === e.id;
  return [
    head(title(e), link('/personal-data', t('All requests'), { class: 'button' }),
      previewed && button(t('Erase'), erase, { class: 'danger' })),
    panel(t('Request'), facts([[t('Data of'), previewed ? preview?.name : kinds[e.kind]],
      [t('When'), time(e.requestedAt)], [t('State'), state(e)]])),
    panel(e.dryRun ? t('Would be erased') : t('Erased'),
      records.length > 0 ? facts(records) : h('p', { class: 'empty' }, t('No records.'))),
    e.deferred && panel(t('Deferred'),
      h('p', null, t('These records are kept for disputes and tracebacks. An erasure removes them afterwards, without another request.')),
      facts(e.deferred.map(d => [sentence(d.kind), deferredUntil(d)]))),
    e.kept && panel(t('The provider’s own entries'), h('p', null, t('Only the provider can erase these.')),
      h('ul', null, e.kept.map(kind => h('li', null, sentence(kind))))),
    e.inUse && panel(t('Still in the configuration'), h('p', null, t('An erasure leaves these. Change or remove them first.')),
      h('ul', null, e.inUse.map(use => h('li', null, sentence(use.kind), ' ', use.name)))),
  ];
}

/** @param {{erasure: Erasure} | {page: import('../listing.js').Page<Erasure>}} data */
export function draw(data) {
  if ('erasure' in data) return drawErasure(data.erasure);
  /** @type {import('../listing.js').Column<Erasure>[]} */
  const columns = [
    [t('Request'), e => link(path('personal-data', e.id), title(e))],
    [t('Data of'), e => kinds[e.kind]],
    [t('When'), e => time(e.requestedAt)],
    [t('State'), state],
  ];
  return [
    head(t('Personal data'), button(t('Export'), exportData), button(t('New erasure'), dryRun, { class: 'main' })),
    table(t('Erasures, newest first. Their numbers and names are not kept.'), columns, data.page.items,
      t('Nothing has been erased.')),
    listing.pager(data.page),
  ];
}
