// The portal's texts in the user's language. The English text is the key, so only other languages load a large catalogue.

import en from './lang/en.js';
import { imposeLanguage, language, translator } from './language.js';

const preferred = language;
const operatorsTab = 'conclave-english'; // in sessionStorage
if (sessionStorage.getItem(operatorsTab)) imposeLanguage('en');

/**
 * suitLanguage sets this tab's language for the next load, and reports whether the loaded one is right. An operator gets English, since
 * the operator's own pages have no other language.
 * @param {string} [role]
 */
export function suitLanguage(role) {
  if (role === 'operator') sessionStorage.setItem(operatorsTab, 'yes');
  else sessionStorage.removeItem(operatorsTab);
  return language === (role === 'operator' ? 'en' : preferred);
}

const texts = translator({ [language]: language === 'en' ? en : (await import(`./lang/${language}.js`)).default });

export const { t, lookUp, translatePage } = texts;

/**
 * rich is t for a sentence with elements in it, such as a link. It returns children for h.
 * @param {string} key
 * @param {Record<string, unknown>} values
 */
export const rich = (key, values) => texts.pattern(key, values.count).split(/\{(\w+)\}/).map((part, i) => i % 2 ? values[part] : part);
