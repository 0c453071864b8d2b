import { Call, createAgent } from './call.js';
import { CallView } from './callview.js';
import { Connection } from './connection.js';
import { element, input, onSubmit, setText, showProblem } from './dom.js';
import { uriOf } from './jssip.js';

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

/** VisitorPage is the page of a call link. It connects to a node only for a call. */
export class VisitorPage {
  #callView = new CallView();
  /** @type {Call | undefined} */
  #call;

  /** @param {string} token */
  constructor(token) {
    const { to = '', name = '' } = claimsOf(token);
    if (!to) {
      showProblem('This link is incomplete. Ask for a new one.');
      return;
    }
    document.title = `Call ${name || to}`;
    setText(element('title'), document.title);
    element('visit').hidden = false;
    element('hold').hidden = element('show-transfer').hidden = true;
    onSubmit('visit', () => this.#connect(token, name || to));
    addEventListener('pagehide', () => this.#call?.hangUp());
  }

  /**
   * @param {string} token
   * @param {string} callee
   */
  #connect(token, callee) {
    const connection = new Connection(), call = this.#call = new Call(connection, []);
    const agent = createAgent(connection, { uri: uriOf('browser'), display_name: input('visitor').value.replace(/\s+/g, ' ').trim() });
    call.peer = { name: '', address: callee };
    connection.addEventListener('open', () => call.dial(agent, callee, '', [`Conclave-Call-Link: ${token}`]), { once: true });
    element('visit').hidden = true;
    setText(element('status'), '');
    this.#callView.show(call);
    call.addEventListener('change', () => {
      if (call.state !== 'ended') return;
      setTimeout(() => connection.close(), 2000); // after the BYE or the CANCEL
      element('visit').hidden = false;
      setText(element('status'), call.outcome);
      element('visit').querySelector('button')?.focus();
    });
  }
}
