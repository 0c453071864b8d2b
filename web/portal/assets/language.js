// Translation, for all pages: the choice of the language, and the rules of catalogues. Each page has its own catalogues in lang/, which
// its i18n.js passes to translator. To add a language, list it here, and give each page a catalogue.

import { preference, remember } from './preferences.js';

/** @type {Record<string, string>} */
export const languages = { en: 'English', de: 'Deutsch', es: 'Español' };

/** The nodes end a name that was typed in a browser with the English mark, so that it cannot pass for a phone's. */
const browserMarks = /** @type {Record<string, string>} */ ({ en: ' (browser)', de: ' (Browser)', es: ' (navegador)' });

export let language = [new URLSearchParams(location.search).get('lang') ?? '', preference('language'), ...navigator.languages]
  .map(tag => tag.toLowerCase().split('-')[0]).find(code => Object.hasOwn(languages, code)) ?? 'en';

/** locale is for dates and numbers. It has the browser's region if that goes with the language. */
export const locale = () => navigator.languages.find(tag => tag.split('-')[0] === language) ?? language;

/** @param {string} [name] of a caller, as the nodes write it */
export const isBrowser = name => Boolean(name?.endsWith(browserMarks.en));

/** @param {string} name */
export const withoutMark = name => isBrowser(name) ? name.slice(0, -browserMarks.en.length) : name;

/** @param {string} name */
export const translateMark = name => isBrowser(name) ? withoutMark(name) + browserMarks[language] : name;

/** @param {string} code applies to this page only, and leaves the user's choice as it is */
export function imposeLanguage(code) {
  language = code;
}

/** @param {string} code */
export function chooseLanguage(code) {
  language = code;
  remember('language', code);
}

/** @param {Record<string, Record<string, string>>} catalogues by language */
export function translator(catalogues) {
  /**
   * lookUp is for keys made from a node's codes, which the page may not know.
   * @param {string} key
   */
  const lookUp = key => Object.hasOwn(catalogues[language], key) ? catalogues[language][key] : undefined;

  /**
   * pattern returns a text with its {placeholders}. A count selects a plural form such as KEY.one, if the catalogue has it.
   * A key without a text stands for itself.
   * @param {string} key
   * @param {unknown} [count]
   */
  const pattern = (key, count) =>
    typeof count === 'number' && lookUp(`${key}.${new Intl.PluralRules(language).select(count)}`) || lookUp(key) || key;

  /**
   * t returns a text with its placeholders filled in. The browser mark of a caller's name is translated too.
   * @param {string} key
   * @param {Record<string, string | number>} [values]
   */
  const t = (key, values = {}) => pattern(key, values.count).replace(/\{(\w+)\}/g, (placeholder, name) =>
    name === 'count' ? values.count.toLocaleString(locale()) : translateMark(String(values[name] ?? placeholder)));

  /** translatePage fills in the elements whose data-text or data-label is a key. */
  function translatePage() {
    document.documentElement.lang = language;
    for (const e of document.querySelectorAll('[data-text]')) e.textContent = pattern(e.getAttribute('data-text') ?? '');
    for (const e of document.querySelectorAll('[data-label]')) e.ariaLabel = pattern(e.getAttribute('data-label') ?? '');
  }

  /**
   * setLanguage changes the language without a reload, which would end a call. Scripts redraw their texts at the event languagechange.
   * @param {string} code
   */
  function setLanguage(code) {
    chooseLanguage(code);
    translatePage();
    dispatchEvent(new Event('languagechange'));
  }

  return { t, lookUp, pattern, translatePage, setLanguage };
}
