// Translation. To add a language, copy lang/en.js and list it here.

import de from './lang/de.js';
import en from './lang/en.js';
import es from './lang/es.js';
import { preference, remember } from './preferences.js';

/** @typedef {keyof typeof en} Key */

/** @type {Record<string, Record<string, string>>} */
export const catalogues = { en, de, es };

export let language = [new URLSearchParams(location.search).get('lang') ?? '', preference('language'), ...navigator.languages]
  .map(tag => tag.toLowerCase().split('-')[0]).find(code => Object.hasOwn(catalogues, code)) ?? 'en';

/**
 * t returns a text with its {placeholders} filled in. A count selects a plural form such as KEY.one, if the catalogue has it.
 * @param {Key} key
 * @param {Record<string, string | number>} [values]
 */
export function t(key, values = {}) {
  const plural = typeof values.count === 'number' && lookUp(`${key}.${new Intl.PluralRules(language).select(values.count)}`);
  return (plural || catalogues[language][key]).replace(/\{(\w+)\}/g, (_, name) => String(values[name]));
}

/**
 * lookUp is for keys made from a node's codes, which this page may not know.
 * @param {string} key
 * @returns {string | undefined}
 */
export const lookUp = key => catalogues[language][key];

/**
 * formatTime uses the browser's time zone, and its region if that goes with the language.
 * @param {string} time
 * @param {Intl.DateTimeFormatOptions} options
 */
export function formatTime(time, options) {
  return new Date(time).toLocaleString(navigator.languages.find(tag => tag.startsWith(language)) ?? language, options);
}

/** @param {string} code */
export function setLanguage(code) {
  language = code;
  remember('language', code);
  translatePage();
  dispatchEvent(new Event('languagechange'));
}

/** translatePage fills in the elements whose data-text or data-label is a key. */
export function translatePage() {
  document.documentElement.lang = language;
  for (const e of document.querySelectorAll('[data-text]')) e.textContent = lookUp(e.getAttribute('data-text') ?? '') ?? '';
  for (const e of document.querySelectorAll('[data-label]')) e.ariaLabel = lookUp(e.getAttribute('data-label') ?? '') ?? '';
}
