import { dialog } from '../dialogs.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { copy } from '../parts.js';

/**
 * showSecret shows a secret that the API returns only once.
 * @param {string} title
 * @param {string} use a sentence that says what to do with it
 * @param {string} secret
 * @param {unknown} [picture] of the secret
 */
export const showSecret = (title, use, secret, picture) => dialog(title, [
  h('p', null, use, ' ', t('Copy it now: it cannot be shown again.')),
  picture,
  h('p', { class: 'secret' }, h('code', null, secret), copy(secret, t('Copy the secret'))),
], t('Done'));
