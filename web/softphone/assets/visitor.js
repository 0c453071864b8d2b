import { uriOf } from './address.js';
import { Call } from './call.js';
import { Calls } from './calls.js';
import { CallView } from './callview.js';
import { Connection } from './connection.js';
import { element, field, onSubmit, setText } from './dom.js';
import { inEachLanguage, t } from './i18n.js';
import { showProblem } from './problem.js';
import { createAgent } from './sip.js';

/**
 * claimsOf is only for showing: the node checks the link.
 * @param {string} token
 * @returns {{ to?: string, name?: string }}
 */
function claimsOf(token) {
  try {
    const bytes = Uint8Array.from(atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/')), c => c.charCodeAt(0));
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return {};
  }
}

/**
 * grantFor is empty after a failure, because most calls need no TURN.
 * @param {string} token
 */
const grantFor = token => fetch('turn', { method: 'POST', body: token, signal: AbortSignal.timeout(3000) })
  .then(response => response.json()).catch(() => ({}));

/** VisitorPage is the page of a call link. It connects to a node only for a call. */
export class VisitorPage {
  #calls = new Calls();

  /** @param {string} token */
  constructor(token) {
    const { to = '', name = '' } = claimsOf(token);
    if (!to) {
      inEachLanguage(() => {
        setText(element('title'), t('page.title'));
        showProblem(t('visitor.incomplete'));
      });
      return;
    }
    const title = () => t('visitor.title', { name: name || to });
    inEachLanguage(() => {
      setText(element('title'), title());
      setText(element('status'), '');
    });
    new CallView(this.#calls, title);
    element('visit').hidden = element('settings').hidden = false;
    element('hold').hidden = element('show-transfer').hidden = element('user-settings').hidden = true;
    onSubmit('visit', () => this.#connect(token, name || to));
    addEventListener('pagehide', () => this.#calls.hangUp());
  }

  /**
   * @param {string} token
   * @param {string} callee
   */
  #connect(token, callee) {
    const connection = new Connection(), call = new Call(connection, {});
    const agent = createAgent(connection, { uri: uriOf('browser'), user_agent: 'Conclave softphone',
      display_name: field('visitor').value.replace(/\s+/g, ' ').trim() });
    call.peer = { name: '', address: callee };
    const grant = grantFor(token);
    connection.addEventListener('open', async () => {
      call.grant = await grant;
      call.dial(agent, callee, '', [`Conclave-Call-Link: ${token}`]);
    }, { once: true });
    element('visit').hidden = true;
    setText(element('status'), '');
    this.#calls.add(call);
    call.addEventListener('change', () => {
      if (call.state !== 'ended') return;
      setTimeout(() => connection.close(), 2000); // after the BYE or the CANCEL
      element('visit').hidden = false;
      setText(element('status'), call.outcome);
      element('visit').querySelector('button')?.focus();
    });
  }
}
