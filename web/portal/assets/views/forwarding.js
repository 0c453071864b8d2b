// The dialogs for a SIP user's call forwarding and speed dials.

import { edit, get, path } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { h, table } from '../dom.js';
import { editObject } from '../editor.js';
import { FieldError } from '../fielderrors.js';
import { changed, lines } from '../forms.js';
import { dialog, toast } from '../dialogs.js';
import { t } from '../i18n.js';
import { tables } from '../tables.js';
import { displayName } from '../usernames.js';

/** @typedef {Record<string, string>} SpeedDials destinations by their digits */

const inputs = inputsOf('forwarding');

export const conditions = tables.forwarding.filter(i => i.section === 'destinations').map(i => [i.path, t(i.label)]);

/** @param {{username: string, name?: string}} user */
export async function changeForwarding(user) {
  const address = path('sip-users', user.username, 'forwarding'), old = await get(address);
  const advice = t('Enter a number, an extension or a user. An empty field turns its forwarding off. The user’s account pays.');
  const fields = [
    { draw: () => h('p', null, advice), read: () => ({}) }, ...inputs.section('destinations'), ...inputs.section('settings'),
  ];
  // Only the changes are sent, because the user may dial a code while the dialog is open.
  const title = t('Forwarding of {name}', { name: displayName(user) });
  if (await editObject(title, fields, old, values => edit(address, changed(old, values) ?? {}))) toast(t('Saved.'));
}

/**
 * speedDialChanges returns the request that turns a list into the one that a text describes.
 * @param {SpeedDials} old
 * @param {string} text a line for each speed dial
 */
function speedDialChanges(old, text) {
  const wanted = Object.fromEntries(Object.keys(old).map(digits => [digits, '']));
  for (const line of text.split('\n').map(one => one.trim()).filter(Boolean)) {
    const [, digits, destination] = line.match(/^(\d+)\s*=\s*(.+)$/) ?? [];
    if (!digits) throw new FieldError('speedDials', t('Write “{line}” like 1 = +49 89 123450.', { line }));
    wanted[digits] = destination;
  }
  return changed(old, wanted) ?? {};
}

/**
 * changeSpeedDials edits the field speedDials of a user's or an office's resource.
 * @param {string} title
 * @param {string} address in the API
 */
export async function changeSpeedDials(title, address) {
  /** @type {SpeedDials} */
  const old = (await get(address)).speedDials;
  const text = Object.entries(old).map(([digits, destination]) => `${digits} = ${destination}`).join('\n');
  const input = lines(t('Speed dials'), 'speedDials', text,
    { rows: 10, says: t('One in each line, such as 1 = +49 89 123450, or 2 = 102.') });
  const save = (/** @type {FormData} */ form) => edit(address, { speedDials: speedDialChanges(old, String(form.get('speedDials'))) });
  if (await dialog(title, input, t('Save'), false, save)) toast(t('Saved.'));
}

/** @param {SpeedDials} speedDials */
export const speedDialTable = speedDials => table('', [
  [t('Digits'), (/** @type {string[]} */ entry) => entry[0]],
  [t('Destination'), (/** @type {string[]} */ entry) => entry[1]],
], Object.entries(speedDials), t('There are none.'));
