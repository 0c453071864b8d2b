// The dialog that asks for a new sign-in, while the page and its input wait hidden behind it.

import { post, token } from '../../api.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { announce, restart, verify } from '../../session.js';
import { provider } from '../signin.js';
import { alert, asPerson, asPhone, asToken, form, providerWindow } from './credentials.js';

/**
 * askAgain shows the dialog, and returns the function that closes it.
 * @param {import('../../session.js').Session} session the one that has ended
 */
export function askAgain(session) {
  const method = token.get() ? asToken : session.kind === 'sip-user' ? asPhone : asPerson;
  const byPassword = session.hasPassword || !session.hasProvider;
  const problem = alert(), buttons = h('p', { class: 'actions' }, byPassword && h('button', { class: 'main' }, t('Sign in')));
  const submit = async (/** @type {import('./credentials.js').Inputs} */ inputs) => {
    if (await method.submit(inputs)) {
      announce();
      await verify();
    }
    return false;
  };
  const box = h('dialog', { class: 'renewal', 'aria-labelledby': 'renewal', closedby: 'none' },
    form('renewal', submit,
      h('h2', { id: 'renewal' }, t('Your session has ended')),
      h('p', null, t('Sign in again as {name} to continue. What you have entered is kept.', { name: session.name })),
      byPassword && method.fields(session.email ?? session.sipUser), problem, buttons,
      byPassword && method === asPerson && h('p', null, h('a', { href: '#/forgotten', target: '_blank' }, t('Forgotten your password?')))),
    button(t('Discard your input and sign out'), discard, { class: 'plain' }));
  if (session.hasProvider) offerProvider(buttons, problem);
  box.onclose = () => box.showModal(); // not every browser knows closedby
  document.body.append(box);
  box.showModal();
  box.querySelector('[type=password]')?.focus();
  return () => {
    box.onclose = null;
    box.close(); // returns the focus
    box.remove();
  };
}

function discard() {
  token.forget();
  return restart('#/');
}

/** @type {(buttons: HTMLElement, problem: HTMLElement) => Promise<void>} */
async function offerProvider(buttons, problem) {
  const name = await provider();
  if (!name) return;
  buttons.append(button(t('Sign in with {provider}', { provider: name }), async () => {
    await openProvider().catch(error => { problem.textContent = error.message; });
    return false;
  }));
}

/** openProvider uses another window, because leaving this page would lose its input. That window announces the sign-in. */
async function openProvider() {
  const other = window.open(); // browsers allow it only directly after the click
  if (!other) throw new Error(t('Allow this page to open a window, and try again.'));
  try {
    other.sessionStorage.setItem(providerWindow, 'yes');
    const { url } = await post('/session/provider');
    other.opener = null;
    other.location.replace(url);
  } catch (error) {
    other.close();
    throw error;
  }
}
