// The room form's choice of a code space, which it shows as the access numbers that callers dial.

import { all, get, path } from '../../api.js';
import { h } from '../../dom.js';
import { choice } from '../../forms.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';
import { number, telephone } from '../../words.js';
import { asksForCodes } from './destinations.js';

const mostNumbers = 5000; // of one customer, that are searched for code spaces
const shownNumbers = 2;

/** The code space of a room that only browsers reach. */
export const noNumber = 'none';

/** @typedef {[space: string, numbers: string][]} CodeSpaces */

/**
 * codeSpaces returns those that a customer's rooms can use.
 * @param {string} [customer] its id; only an operator needs it
 * @returns {Promise<CodeSpaces>}
 */
export async function codeSpaces(customer) {
  /** @type {Map<string, string[]>} */
  const spaces = new Map();
  for (const n of (await all('/numbers' + query({ customer }), mostNumbers)).filter(asksForCodes)) {
    if (!spaces.has(n.codeSpace)) spaces.set(n.codeSpace, []);
    spaces.get(n.codeSpace)?.push(telephone(n.number));
  }
  return [...spaces].map(([space, numbers]) => [space, summary(numbers)]);
}

/** @param {string[]} numbers */
function summary(numbers) {
  const more = numbers.length - shownNumbers, shown = numbers.slice(0, shownNumbers).join(', ');
  return more > 0 ? t('{numbers} and {more} more', { numbers: shown, more: number(more) }) : shown;
}

/**
 * @param {CodeSpaces} spaces
 * @param {string} [value]
 */
export const codeSpaceField = (spaces, value) => h('div', { id: 'code-space', own: true },
  spaces.length > 0 ? choice(t('Callers dial'), 'codeSpace', value, [...spaces, [noNumber, t('No number: browsers only')]])
    : h('p', { class: 'soft' }, t('People join in their browsers. There is no access number to dial.')));

/**
 * followAccount handles a change in the room form: an account of another customer has other code spaces.
 * @param {{target: HTMLInputElement}} event
 */
export async function followAccount({ target }) {
  const account = target.value;
  if (target.name !== 'account' || !account) return;
  const spaces = await codeSpaces((await get(path('accounts', account.trim()))).customerId);
  if (target.value !== account) return;
  target.form?.querySelector('#code-space')?.replaceWith(codeSpaceField(spaces, target.form.codeSpace?.value));
}
