// Dialogs for values that are shown only once: a phone's password, an application's secret, a call link.

import { dialog } from '../../dialogs.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { addressRows } from '../../usernames.js';

/**
 * copyButton gives its feedback itself, because a modal dialog covers toasts. Without HTTPS, it copies the selected text.
 * @param {string} label
 * @param {HTMLElement} value
 */
const copyButton = (label, value) => button(t('Copy'), async (/** @type {{target: HTMLElement}} */ { target }) => {
  getSelection()?.selectAllChildren(value);
  if (navigator.clipboard) await navigator.clipboard.writeText(value.innerText);
  else document.execCommand('copy');
  target.textContent = t('Copied');
  return false;
}, { class: 'plain', 'aria-label': t('Copy: {label}', { label }) });

/**
 * @param {string} title
 * @param {string} advice
 * @param {[label: string, value: string][]} values
 */
export function showOnce(title, advice, values) {
  const rows = values.map(([label, text]) => {
    const value = h('code', { 'data-label': label }, text);
    return h('div', null, h('dt', null, label), h('dd', null, value, copyButton(label, value)));
  });
  return dialog(title, [h('p', null, advice), h('dl', { class: 'shown-once' }, rows)], t('Done'));
}

/** @param {{server: string, username: string, domain?: string, password: string}} settings */
export const showPhoneSettings = settings => showOnce(t('Phone settings'),
  t('Enter these in the desk phone or softphone now. The password is not shown again.'),
  [...addressRows(settings), [t('Password'), settings.password]]);
