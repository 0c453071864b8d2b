// The scheduled end on the page of a running conference.

import { edit, path } from '../api.js';
import { dialog } from '../dialogs.js';
import { button } from '../dom.js';
import { field } from '../forms.js';
import { t } from '../i18n.js';
import { when } from '../words.js';

/** @typedef {{id: string, closesAt?: string}} Conference */

/** @param {Conference} c */
export const endState = ({ closesAt }) => closesAt && t('scheduled end: {time}', { time: when(closesAt) });

/** @param {Conference} c */
export const extendButton = ({ id, closesAt }) => closesAt && button(t('Extend'), () => extend(id, closesAt), {});

/**
 * @param {string} id
 * @param {string} closesAt
 */
async function extend(id, closesAt) {
  const attributes = { type: 'number', min: 1, max: 1440, required: true, says: t('The room’s schedule stays as it is.') };
  const send = (/** @type {FormData} */ data) =>
    edit(path('conferences', id), { extendUntil: new Date(Date.parse(closesAt) + 60000 * Number(data.get('minutes'))).toISOString() });
  const minutes = field(t('Additional minutes'), 'minutes', 15, attributes);
  return await dialog(t('Extend the conference'), [minutes], t('Extend'), false, send) !== null;
}
