// The form that adds or edits a carrier.

import { edit, get, path, post, put } from '../../api.js';
import { toast } from '../../dialogs.js';
import { checkbox, editObject, filled, integer, list, picker, readFields, section, select, text } from '../../editor.js';
import { lines } from '../../forms.js';
import { nameField, pair, refuseTaken } from '../pricing/common.js';

/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */

/**
 * sipSection is a section whose fields belong to the carrier's object sip.
 * @param {string} title
 * @param {...Field} fields
 * @returns {Field}
 */
const sipSection = (title, ...fields) => ({
  draw: carrier => section(title, ...fields).draw(carrier.sip ?? {}),
  read: form => readFields(fields, form),
});

/** @type {Field} a header may contain commas, so only line breaks separate them */
const headersField = {
  draw: o => lines('Extra headers', 'headers', o.headers?.join('\n'),
    { placeholder: 'X-Account: 1234', says: 'One on each line. They are added to each INVITE.' }),
  read: form => ({ headers: String(form.get('headers')).split('\n').map(line => line.trim()).filter(Boolean) }),
};

/** @type {Field} */
const authoritiesField = {
  draw: o => lines('Trusted CA certificates', 'tlsCa', o.tlsCa, { spellcheck: 'false', says: 'In PEM format. Empty: the node’s CAs.' }),
  read: form => ({ tlsCa: String(form.get('tlsCa')).trim() && form.get('tlsCa') }),
};

const sipFields = [
  sipSection('Caller ID',
    text('From domain', 'fromDomain', { maxlength: 253,
      says: 'Empty: the carrier’s host if the nodes register, or else the node’s address.' }),
    text('From user', 'fromUser', { maxlength: 255, says: 'For carriers that want a fixed user. Empty: the caller ID.' }),
    select('Identity header', 'identityHeader', [['', 'P-Asserted-Identity'], ['preferred', 'P-Preferred-Identity'], ['none', 'None']]),
    select('Withheld numbers', 'privacy', [['', 'Privacy header and anonymous From'], ['header', 'Privacy header only']]),
    select('Forwarded and transferred calls show', 'forwardedCallerId', [['', 'The original caller'], ['own', 'The customer’s own number'],
      ['own-identity', 'The caller in From, the customer in the identity header']])),
  sipSection('Proxy, headers and redirects',
    text('Outbound proxy', 'proxy', { maxlength: 255, says: 'A host, or host:port.' }),
    text('Authentication name', 'login', { maxlength: 255, says: 'If it differs from the username.' }),
    headersField,
    select('Follow redirects', 'redirects',
      [['', 'Never'], ['same-number', 'To the same number'], ['any-number', 'To any allowed number that costs no more']]),
    list('Other hosts that it may redirect to', 'redirectHosts', { rows: 2, says: 'Such as 192.0.2.0/24 or *.example.net.' })),
  sipSection('Encryption',
    select('SRTP', 'srtp', [['', 'SDES with TLS, otherwise off'], ['sdes', 'SDES'], ['dtls', 'DTLS'], ['off', 'Off']]),
    text('Name in its certificate', 'tlsName', { maxlength: 253, says: 'Empty: the host of the proxy, or else of the address.' }),
    checkbox('Accept a wildcard certificate', 'tlsWildcard'),
    authoritiesField),
];

/** @type {Field} */
const sipField = {
  draw: carrier => sipFields.map(f => f.draw(carrier)),
  read: form => ({ sip: filled(readFields(sipFields, form)) }),
};

/**
 * @param {string | false} passwordHint
 * @param {Field | false} [extra]
 */
const fields = (passwordHint, extra = false) => [
  nameField,
  text('SIP address', 'address', { required: true, maxlength: 255, autocomplete: 'off',
    says: 'Such as sip.example.net or 192.0.2.1:5060.' }),
  select('Transport', 'transport', [['udp', 'UDP'], ['tcp', 'TCP'], ['tls', 'TLS'], ['dns', 'As its DNS records say']]),
  pair(
    text('Username', 'username', { maxlength: 255, autocomplete: 'off', says: 'Empty: it trusts your addresses.' }),
    text('Password', 'password', { type: 'password', maxlength: 255, autocomplete: 'new-password', says: passwordHint || undefined })),
  checkbox('Register with this carrier', 'register'),
  picker('Cost tariff', 'tariff', { path: '/tariffs' }, { says: 'What it charges you, for least-cost routing and margins. Optional.' }),
  extra,
  section('Dialling and limits',
    text('Dial prefix', 'before', { maxlength: 17, says: 'Sent before the country code: +, 00, other digits, or nothing.' }),
    list('Codecs', 'codecs', { rows: 2, says: 'In order of preference. Empty: PCMA, PCMU, G722 and G729.' }),
    pair(
      integer('Concurrent calls', 'atOnce', { placeholder: 'No limit' }),
      integer('Calls per second', 'perSecond', { placeholder: 'No limit' })),
    checkbox('Switched off', 'off', { says: 'It gets no calls.' })),
  sipField,
];

/**
 * save keeps an empty dial prefix, which would otherwise become a plus.
 * @param {string} idOrName
 * @param {Values} settings
 */
const save = (idOrName, settings) => put(path('carriers', idOrName), { ...filled(settings), before: settings.before });

export async function addCarrier() {
  const first = (await get('/routes')).items.length === 0;
  const routeField = first && checkbox('Send all outbound calls to this carrier', 'route', { says: 'Adds a route for all numbers.' });
  const initial = { before: '+', route: true };
  const added = await editObject('New carrier', fields(false, routeField), initial, async ({ name, route, ...rest }) => {
    await refuseTaken(path('carriers', name), 'carrier');
    return { ...await save(name, rest), route };
  }, 'Add');
  if (added?.route) await post('/routes', { carrier: added.id });
  if (added) toast(`Added ${added.name}.`);
}

/** @param {string} id */
export async function editCarrier(id) {
  const c = await get(path('carriers', id));
  const initial = { ...c, tariff: c.tariffName };
  const saved = await editObject(`Edit ${c.name}`, fields('Empty: unchanged.'), initial, async ({ name, ...rest }) => {
    if (name !== c.name) await edit(path('carriers', id), { name });
    return save(id, rest);
  });
  if (saved) toast('Saved.');
}
