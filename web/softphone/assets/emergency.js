// Where the user is, for emergency calls, and the front desk's notices of colleagues' calls.

import { create, element, field } from './dom.js';
import { t } from './i18n.js';
import { language, locale } from './language.js';
import { playChime } from './sound.js';

const elsewhere = '%00'; // no location has this name
const maxNotices = 20;

let offered = '';

/**
 * offerLocations asks the user. The answer is not stored, because the computer may be elsewhere the next time.
 * @param {string[]} names
 */
export function offerLocations(names = []) {
  if (offered === JSON.stringify([names, language])) return;
  offered = JSON.stringify([names, language]);
  const chosen = field('location').value;
  const named = names.map(name => [encodeURIComponent(name), name]);
  const options = [['', t('emergency.choose')], ...named, [elsewhere, t('emergency.elsewhere')]];
  element('location').replaceChildren(...options.map(([value, text]) => new Option(text, value, false, value === chosen)));
  element('whereabouts').hidden = names.length === 0;
}

export const locationHeaders = () => field('location').value ? [`Conclave-Location: ${field('location').value}`] : [];

/**
 * showNotice takes a MESSAGE. The page shows no other kind, so those wait for another phone.
 * @param {{ message: any, request: any }} event of JsSIP
 */
export function showNotice({ message, request }) {
  if (request.getHeader('Priority') !== 'emergency') return message.reject({ status_code: 405 });
  const notice = create('p', { textContent: `${new Date(request.getHeader('Date')).toLocaleString(locale())} ${request.body} ` });
  notice.append(create('button', { type: 'button', className: 'small', onclick: () => notice.remove() }, t('emergency.dismiss')));
  element('notices').prepend(notice);
  element('notices').children[maxNotices]?.remove();
  playChime();
}

/** forgetEmergencies is for a user who has signed out. */
export function forgetEmergencies() {
  field('location').value = '';
  offerLocations();
  element('notices').replaceChildren();
}
