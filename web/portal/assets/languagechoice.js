// The choice of the portal's language.

import { h } from './dom.js';
import { suitLanguage, t } from './i18n.js';
import { chooseLanguage, language, languages } from './language.js';

/** @param {{target: HTMLSelectElement}} event */
function onchange({ target }) {
  chooseLanguage(target.value);
  suitLanguage();
  const address = new URL(location.href);
  address.searchParams.delete('lang'); // it would override the choice
  history.replaceState(null, '', address);
  location.reload();
}

export const languageChoice = () => h('select', { class: 'language', 'aria-label': t('Language'), onchange },
  Object.entries(languages).map(([code, name]) => h('option', { value: code, lang: code, selected: code === language }, name)));
