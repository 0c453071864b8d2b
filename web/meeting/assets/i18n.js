// The meeting page's texts in the user's language.

import de from './lang/de.js';
import en from './lang/en.js';
import es from './lang/es.js';
import { locale, translator } from './language.js';

export { language, languages } from './language.js';

/** @typedef {keyof typeof en} Key */

const texts = translator({ en, de, es });

/** @type {(key: Key, values?: Record<string, string | number>) => string} */
export const t = texts.t;
export const { lookUp, translatePage, setLanguage } = texts;

/**
 * formatTime uses the browser's time zone.
 * @param {string} time
 * @param {Intl.DateTimeFormatOptions} options
 */
export const formatTime = (time, options) => new Date(time).toLocaleString(locale(), options);
