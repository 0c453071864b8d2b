// The portal's texts in the user's language. The English text is the key, so only other languages load a large catalogue.

import en from './lang/en.js';
import { language, translator } from './language.js';

const texts = translator({ [language]: language === 'en' ? en : (await import(`./lang/${language}.js`)).default });

export const { t, lookUp, translatePage } = texts;

/**
 * rich is t for a sentence with elements in it, such as a link. It returns children for h.
 * @param {string} key
 * @param {Record<string, unknown>} values
 */
export const rich = (key, values) => texts.pattern(key, values.count).split(/\{(\w+)\}/).map((part, i) => i % 2 ? values[part] : part);
