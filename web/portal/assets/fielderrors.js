// Errors of forms, each shown beside its field: those of the API, of the page's own checks, and of the inputs' attributes.

import { h } from './dom.js';
import { t } from './i18n.js';

/** FieldError is bad input that the page itself has found. */
export class FieldError extends Error {
  /**
   * @param {string} field the name of the input
   * @param {string} message
   */
  constructor(field, message) {
    super(message);
    this.reasons = [{ field, text: message, message }];
  }
}

let lastID = 0;

/**
 * showErrors shows the reasons of an error beside their inputs. It returns the text of those that belong to none.
 * @param {Element | null} form
 * @param {any} error
 * @returns {string}
 */
export function showErrors(form, error) {
  if (!form || !error.reasons?.length) return error.message;
  const rest = [];
  for (const reason of error.reasons) {
    const input = inputFor(form, reason);
    if (input) mark(input, reason.text);
    else rest.push(reason.message);
  }
  if (rest.length < error.reasons.length) focusFirst(form);
  return rest.join(' ');
}

const inputsOf = (/** @type {Element} */ form) =>
  /** @type {HTMLInputElement[]} */ ([...form.querySelectorAll(':is(input, select, textarea):enabled:not([type=hidden])')]);

const isReachable = (/** @type {Element} */ input) => input.getClientRects().length > 0 || input.closest('details:not([open])');

/** @type {(form: Element, reason: import('./problems.js').Reason) => HTMLInputElement | undefined} */
function inputFor(form, { field, quoted }) {
  const inputs = inputsOf(form).filter(isReachable);
  const named = (/** @type {string} */ name) => inputs.filter(input => input.name === name ||
    input.closest('[data-field]')?.getAttribute('data-field')?.split(' ').includes(name));
  const holds = (/** @type {HTMLInputElement} */ { value }) => value.split(/[,\n]/).some(part => part.trim() === quoted);
  const path = field.replace(/\[\d+\]/g, ''), parts = path.split('.').reverse();
  for (const name of [path, parts[0], parts[0].replace(/(Id|Seconds)$/, '')].filter(Boolean)) {
    const found = named(name);
    if (found.length > 0) return found.find(holds) ?? found[0];
  }
  if (field === 'file') return inputs.find(input => input.type === 'file');
  return inputs.findLast(holds) ?? parts.slice(1).flatMap(named)[0] ?? (field && inputs.length === 1 ? inputs[0] : undefined);
}

/** @type {(input: HTMLInputElement, text: string) => void} */
function mark(input, text) {
  clear(input);
  const id = `error-${++lastID}`;
  const place = input.matches('[type=checkbox], [type=radio]') && input.closest('label') || input;
  place.after(h('small', { id, class: 'field-error', role: 'alert' }, text));
  input.setAttribute('aria-invalid', 'true');
  input.setAttribute('aria-errormessage', id);
  input.setAttribute('aria-describedby', `${id} ${input.getAttribute('aria-describedby') ?? ''}`.trim());
  for (let fold; (fold = input.closest('details:not([open])'));) fold.setAttribute('open', '');
}

/** @param {Element} input */
function clear(input) {
  const id = input.getAttribute('aria-errormessage');
  if (!id) return;
  document.getElementById(id)?.remove();
  const hint = input.getAttribute('aria-describedby')?.replace(id, '').trim();
  for (const name of ['aria-invalid', 'aria-errormessage', 'aria-describedby']) input.removeAttribute(name);
  if (hint) input.setAttribute('aria-describedby', hint);
}

/** @param {Element} form */
function focusFirst(form) {
  const inputs = inputsOf(form).filter(input => input.hasAttribute('aria-errormessage'));
  const first = inputs.find(input => !input.validity.valid) ?? inputs[0];
  first?.focus();
  first?.scrollIntoView({ block: 'center' });
}

/**
 * violation replaces the browser's own message, which is in the browser's language, and vanishes after seconds.
 * @param {HTMLInputElement} input
 */
function violation({ validity, validationMessage, type, title, pattern, min, max, minLength, step }) {
  if (validity.customError) return validationMessage;
  if (validity.badInput) return type === 'number' ? t('Enter a number.') : t('This date or time is incomplete, or does not exist.');
  if (validity.valueMissing) return type === 'file' ? t('Choose a file.') : t('Fill in this field.');
  if (validity.typeMismatch && type === 'email') return t('Enter an e-mail address, such as ann@example.com.');
  if (validity.typeMismatch) return t('Enter a web address, such as https://example.com/calls.');
  if (validity.tooShort) return t('Enter at least {min} characters.', { min: minLength });
  if (validity.rangeUnderflow) return type === 'number' ? t('Enter {min} or more.', { min }) : t('Choose a later date or time.');
  if (validity.rangeOverflow) return type === 'number' ? t('Enter {max} or less.', { max }) : t('Choose an earlier date or time.');
  if (validity.stepMismatch && !step) return t('Enter a whole number.');
  if (!validity.patternMismatch) return validationMessage;
  const digits = /^\[0-9\]\{(?<min>\d+),(?<max>\d+)\}$/.exec(pattern)?.groups;
  return title || (digits ? t('Enter {min} to {max} digits.', digits) : t('This has a character or a form that is not allowed here.'));
}

document.addEventListener('invalid', event => {
  const input = /** @type {HTMLInputElement} */ (event.target);
  event.preventDefault();
  mark(input, violation(input));
  if (input.form) focusFirst(input.form);
}, true);
document.addEventListener('input', ({ target }) => clear(/** @type {Element} */ (target)), true);
document.addEventListener('submit', ({ target }) => inputsOf(/** @type {Element} */ (target)).forEach(clear), true);
