// The softphone's texts in the user's language.

import de from './lang/de.js';
import en from './lang/en.js';
import es from './lang/es.js';
import { translator } from './language.js';

/** @typedef {keyof typeof en} Key */

const texts = translator({ en, de, es });

/** @type {(key: Key, values?: Record<string, string | number>) => string} */
export const t = texts.t;
export const { lookUp, translatePage, setLanguage } = texts;

const nodeKeys = new Map(Object.entries(en).filter(([key]) => /^(node|presence)\./.test(key)).map(([key, text]) => [text, key]));

/**
 * fromNode translates a text that nodes send to all phones in English. An unknown one stays as it is.
 * @param {string} text
 */
export const fromNode = text => lookUp(nodeKeys.get(text) ?? '') ?? text;

/** @param {() => void} draw is called at once, and after each change of the language */
export function inEachLanguage(draw) {
  addEventListener('languagechange', draw);
  draw();
}
