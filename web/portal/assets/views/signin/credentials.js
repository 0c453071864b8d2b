// The ways to sign in, for the sign-in page and for the dialog that renews a session.

import { post, Refused, send, token } from '../../api.js';
import { h } from '../../dom.js';
import { FieldError, showErrors } from '../../fielderrors.js';
import { t } from '../../i18n.js';

/** @typedef {Record<string, HTMLInputElement>} Inputs */

/**
 * @typedef {object} Method
 * @property {(name?: string) => unknown} fields
 * @property {(inputs: Inputs) => Promise<boolean>} submit resolves to false if the form asks for a second factor
 */

/** providerWindow marks, in sessionStorage, a window that closes after the sign-in at an OpenID Connect provider. */
export const providerWindow = 'conclave-provider-window';

/** @type {(name: string, title: string, attributes: object) => HTMLElement} */
export const field = (name, title, attributes) => h('label', null, title, h('input', { name, required: true, ...attributes }));

/** @param {string} [text] */
export const alert = text => h('p', { role: 'alert', class: 'bad' }, text);

/**
 * form shows the errors of work beside its fields, or in its alert.
 * @param {string} key
 * @param {(inputs: Inputs) => Promise<boolean>} work
 * @param {...unknown} content
 */
export const form = (key, work, ...content) => h('form', { class: 'signin', key, onsubmit: async (/** @type {any} */ { target }) => {
  const problem = target.querySelector('p[role=alert]');
  problem.textContent = '';
  try {
    return await work(target.elements);
  } catch (error) {
    problem.textContent = showErrors(target, error);
    return false;
  }
} }, content);

/** @type {(answer: {codeNeeded?: boolean}, secondFactor: HTMLInputElement) => boolean} */
function isComplete({ codeNeeded }, secondFactor) {
  if (!codeNeeded) return true;
  secondFactor.closest('label')?.removeAttribute('hidden');
  secondFactor.focus();
  return false;
}

/** @type {Method} */
export const asPerson = {
  fields: value => [
    field('email', t('E-mail address'), { type: 'email', autocomplete: 'username', value }),
    field('password', t('Password'), { type: 'password', autocomplete: 'current-password' }),
    h('label', { hidden: true }, t('Authenticator or recovery code'), h('input', { name: 'code', autocomplete: 'one-time-code' })),
  ],
  submit: async ({ email, password, code }) =>
    isComplete(await post('/session', { email: email.value, password: password.value, code: code.value }), code),
};

/** @type {Method} */
export const asPhone = {
  fields: value => [
    field('username', t('User name'), { autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false', maxlength: 128, value }),
    field('password', t('SIP password'), { type: 'password', autocomplete: 'current-password', maxlength: 128 }),
    h('label', { hidden: true }, t('Voice mail PIN'),
      h('input', { name: 'pin', type: 'password', inputmode: 'numeric', autocomplete: 'off', maxlength: 10 })),
  ],
  submit: async ({ username, password, pin }) =>
    isComplete(await post('/session/sip-user', { username: username.value.trim(), password: password.value, pin: pin.value }), pin),
};

/** @type {Method} */
export const asToken = {
  fields: () => field('token', t('API token'), { id: 'token', type: 'password', autocomplete: 'off' }),
  async submit({ token: input }) {
    const secret = input.value.trim(), wrong = new FieldError('token', t('The token is unknown, has expired or was revoked.'));
    input.value = '';
    if (!/^[!-~]+$/.test(secret)) throw wrong; // no header could carry it
    await send('GET', '/session', undefined, secret).catch(error => {
      throw error instanceof Refused && error.status === 401 ? wrong : error;
    });
    token.set(secret);
    return true;
  },
};
