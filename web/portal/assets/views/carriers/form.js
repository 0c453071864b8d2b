// The form that adds or edits a carrier.

import { edit, get, path, post, put } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { checkbox, editObject, filled, readFields, section, select } from '../../editor.js';
import { changed, lines } from '../../forms.js';
import { pair, refuseTaken } from '../pricing/common.js';

/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */

const inputs = inputsOf('carriers');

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

/** @param {import('../../tables.js').Input} input */
const shortLists = input => input.kind === 'list' && { rows: 2 };

const sipFields = [
  sipSection('Caller ID', ...inputs.section('caller-id')),
  sipSection('Proxy, headers and redirects', ...inputs.section('proxy'), headersField, ...inputs.section('redirects', shortLists)),
  sipSection('Encryption',
    select('SRTP', 'srtp', [['', 'SDES with TLS, otherwise off'], ['sdes', 'SDES'], ['dtls', 'DTLS'], ['off', 'Off']]),
    ...inputs.section('tls'), authoritiesField),
];

/** sipDefaults are not sent, so that a carrier has only the SIP settings that somebody chose. */
const sipDefaults = { identityHeader: 'asserted', privacy: 'anonymous', forwardedCallerId: 'original', redirects: 'off' };

/** @type {Field} */
const sipField = {
  draw: carrier => sipFields.map(f => f.draw(carrier)),
  read: form => ({ sip: changed(sipDefaults, filled(readFields(sipFields, form))) ?? {} }),
};

/**
 * @param {string | false} passwordHint
 * @param {Field | false} [extra]
 */
const fields = (passwordHint, extra = false) => [
  ...inputs.section('connection', i => i.kind === 'text' && { autocomplete: 'off' }),
  pair(inputs.one('username', { autocomplete: 'off' }), inputs.one('password', { says: passwordHint || undefined })),
  ...inputs.section('settings'),
  extra,
  section('Dialling and limits',
    ...inputs.section('dialling', shortLists), pair(...inputs.section('limits', () => ({ placeholder: 'No limit' }))), inputs.one('off')),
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
