// The dialogs of the phone book and of the blocked callers, and the buttons that open them for the other party of a call.

import { edit, me, path, post } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { variants } from '../choices.js';
import { toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { editObject, text } from '../editor.js';
import { t } from '../i18n.js';
import { icon } from '../icons.js';
import { head } from '../parts.js';
import { chooseCustomer, emptyList } from './office/frame.js';

/** @typedef {{id?: string, customerId?: string, name?: string, company?: string, number?: string, mobile?: string}} Contact */
/** @typedef {{id?: string, customerId?: string, number?: string, note?: string}} Blocked */

/** @type {import('./office/frame.js').Tabs} */
export const bookTabs = [['contacts', t('Contacts')], ['blocked', t('Blocked callers')]];

export const manages = () => me.role === 'customer' || me.role === 'operator';

/** @type {(title: string, page: string) => unknown[]} an operator's page before it has chosen a customer */
export const withoutCustomer = (title, page) => [head(title), h('p', { class: 'empty' },
  emptyList('Each customer has its own list.', button('Choose a customer', () => chooseCustomer(page), { class: 'main' })))];

/** @param {Contact} contact a new one has no id */
export async function editContact(contact) {
  const { id, customerId, name = '' } = contact, fields = inputsOf('contacts').section('contact', () => ({ autocomplete: 'off' }));
  const saved = id ? await editObject(t('Edit {name}', { name }), fields, contact, values => edit(path('contacts', id), values))
    : await editObject(t('New contact'), fields, contact, values => post('/contacts', { ...values, customerId }), t('Add'));
  if (saved) toast(id ? t('Saved.') : t('Added {name}.', { name: saved.name }));
}

const digits = { type: 'tel', required: true, maxlength: 63, autocomplete: 'off' };

const callerField = variants(t('Who is blocked'), 'kind', [
  { value: 'number', text: t('One number'), says: t('Its calls are declined at all your numbers. No phone rings.'),
    fields: [text(t('Phone number'), 'number', { ...digits, says: t('Such as +49 89 123450.') })] },
  { value: 'prefix', text: t('Numbers that begin alike'), says: t('Blocks a call centre, an area or a whole country.'),
    fields: [text(t('Beginning of the numbers'), 'number', { ...digits, says: t('With the country code, such as +49 900.') })] },
  { value: 'anonymous', text: t('Anonymous callers'), says: t('Blocks everybody who hides their number. Doctors and authorities often do.'),
    fields: [] },
]);

/** @param {Blocked} entry a new one has no id */
export async function editBlocked({ id, customerId, number = '', note }) {
  const initial = number === 'anonymous' ? { kind: number, note }
    : { kind: number.endsWith('*') ? 'prefix' : 'number', number: number.replace('*', ''), note };
  const save = (/** @type {import('../editor.js').Values} */ { kind, ...values }) => {
    if (kind !== 'number') values.number = kind === 'prefix' ? values.number.replace(/\*?$/, '*') : kind;
    return id ? edit(path('blocked-callers', id), values) : post('/blocked-callers', { ...values, customerId });
  };
  const fields = [callerField, inputsOf('blocked-callers').one('note')];
  const saved = await editObject(id ? t('Blocked caller') : t('Block a caller'), fields, initial, save, id ? t('Save') : t('Block'));
  if (saved) toast(t('These calls are now blocked.'));
}

/** @type {(picture: string, label: string, action: () => unknown) => unknown} */
const rowButton = (picture, label, action) =>
  button([icon(picture), h('span', null, label)], action, { class: 'plain', title: label, 'aria-label': label, key: picture });

/**
 * callerActions returns a manager's buttons for a call's outside party. A withheld number has none, since all of them would be blocked.
 * @param {import('./calllog/rows.js').Call} call
 */
export function callerActions({ direction, outcome, from, to }) {
  const incoming = direction === 'incoming', { kind, name, number = '' } = incoming ? from : to;
  return kind !== 'number' || outcome === 'blocked' || !/^\+?\d{7,}$/.test(number) ? '' : h('div', { class: 'caller-actions' },
    !name && rowButton('book', t('Add to phone book'), () => editContact({ number })),
    incoming && rowButton('barred', t('Block this caller'), () => editBlocked({ number })));
}
