// Puts the API's problem documents into the user's words.

import { Refused } from './api.js';
import { t } from './i18n.js';
import { language } from './language.js';
import { refusals } from './refusals.js';

/**
 * @typedef {object} Reason
 * @property {string} field its path in the request, or empty
 * @property {string} [code]
 * @property {string} [quoted] the input that the API's text quotes. It finds the field if the path does not
 * @property {string} text for showing beside the field
 * @property {string} message for showing elsewhere
 */

/** @typedef {{field?: string, code?: string, values?: Record<string, string | number>}} Mark */

/**
 * @param {number} status
 * @param {{detail: string, errors?: {location?: string, message: string}[], reasons?: Mark[]}} problem
 */
export function refusalOf(status, { detail, errors = [], reasons: marks = [] }) {
  const reasons = errors.map(({ location = '', message }, i) => {
    const reason = reasonOf(message, marks[i] ?? { field: location.replace(/^\w+\.?/, '') }); // a node of 0.2.0 sends no reasons
    return { ...reason, message: reason.field ? `${reason.field}: ${reason.text}` : reason.text };
  });
  if (errors.length === 0) reasons.push(reasonOf(detail, marks[0] ?? { code: codeOfStatus(status, detail) }));
  const whole = [detail, ...errors.map(e => `${e.location}: ${e.message}`)].join('; ');
  return new Refused(status, reasons.map(r => r.message).join(' '), reasons, whole);
}

/** @type {(status: number, detail: string) => string | undefined} the portal's own code for an error that any operation can have */
function codeOfStatus(status, detail) {
  if (status === 404 && detail.endsWith('; check the id')) return 'not-found'; // the portal shows no ids
  if (status === 401 && detail.startsWith('the token is unknown')) return 'wrong-token';
  return status >= 500 ? 'unavailable' : undefined;
}

/** @type {(english: string, mark: Mark) => Reason} */
function reasonOf(english, { field, code = '', values = {} }) {
  const plain = withoutJargon(english);
  const [, named = '', rest = plain] = /^([a-z][\w.[\]]*): (.*)/s.exec(plain) ?? [];
  const place = { field: field ?? named, code, quoted: /"([^"]+)"/.exec(plain)?.[1] };
  const saysLess = ['file', 'unavailable', 'opening-times'].includes(code) && language === 'en'; // the API names the exact cause
  if (!Object.hasOwn(refusals, code) || saysLess) return { ...place, text: sentence(rest), message: sentence(plain) };
  const name = /\(did you mean "(.+?)"\?\)/.exec(english)?.[1];
  const text = refusals[code](values) + (name ? ' ' + t('Did you mean “{name}”?', { name }) : '');
  return { ...place, text, message: text };
}

/**
 * withoutJargon leaves out what the store was doing, the kind of the error, and the flags of the command line.
 * @param {string} message
 */
const withoutJargon = message => message
  .replace(/^(?:.*?: )?(?:already exists|in use|invalid): /, '')
  .replace(/^(?:put|create|update|edit|delete|remove|rename|set|add) .*?: (?=invalid |.* is in use)/, '')
  .replace(/^invalid opening times: /, '')
  .replace(/ \(--[^)]*\)/g, '');

/** @param {string} text begins with a capital afterwards, unless it begins with a name such as a file's */
const sentence = text => text.replace(/^[a-z](?=[a-z-]*[ :])/, letter => letter.toUpperCase()) + (/[.?!]$/.test(text) ? '' : '.');
