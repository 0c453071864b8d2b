import { element, input, onSubmit, setText, showProblem } from './dom.js';
import { dialable } from './jssip.js';
import { play } from './ringer.js';

/** @import { Call } from './call.js' */

const digits = [...'123456789*0#'];
const states = { ringing: 'Incoming call', calling: 'Calling…', alerting: 'Ringing…', connecting: 'Connecting…', active: 'Connected', ended: '' };

/** @param {Call} call */
function stateOf(call) {
  if (call.interrupted) return 'Reconnecting…';
  if (call.transferring) return 'Transferring…';
  return call.held ? 'On hold' : states[call.state];
}

/**
 * @param {string} id
 * @param {boolean} on
 * @param {string} label
 */
function toggle(id, on, label) {
  element(id).classList.toggle('on', on);
  setText(/** @type {Element} */ (element(id).lastElementChild), label);
}

/** CallView shows the current call, and plays its sounds. */
export class CallView {
  /** @type {Call | undefined} */
  #call;
  #speaker = new Audio();
  #clock = 0;
  #title = '';

  constructor() {
    /** @type {Record<string, () => void>} */
    const actions = {
      'answer': () => this.#call?.answer(),
      'decline': () => this.#call?.hangUp(),
      'hang-up': () => this.#call?.hangUp(),
      'mute': () => this.#call?.toggleMute(),
      'hold': () => this.#call?.toggleHold(),
      'show-keypad': () => this.#expand(element('keypad').hidden ? 'keypad' : ''),
      'show-transfer': () => this.#call?.state === 'active' && this.#expand(element('transfer').hidden ? 'transfer' : ''),
    };
    for (const [id, action] of Object.entries(actions)) element(id).addEventListener('click', action);
    element('keypad').append(...digits.map(digit =>
      Object.assign(document.createElement('button'), { type: 'button', textContent: digit, onclick: () => this.#call?.press(digit) })));
    addEventListener('keydown', ({ key, target, repeat, ctrlKey, metaKey }) => {
      if (digits.includes(key) && !repeat && !ctrlKey && !metaKey && !(target instanceof HTMLInputElement)) this.#call?.press(key);
    });
    onSubmit('transfer', () => this.#call?.transfer(dialable(input('transfer-to').value)));
    addEventListener('click', () => this.#call?.state === 'ringing' && play('ring')); // it may not have been allowed before
    addEventListener('beforeunload', event => this.#call?.state === 'active' && event.preventDefault());
  }

  /** @param {Call} call */
  show(call) {
    this.#call = call;
    this.#title = document.title;
    this.#clock = setInterval(() => this.#draw(call), 1000);
    call.addEventListener('change', () => this.#draw(call));
    input('transfer-to').value = '';
    this.#expand('');
    this.#draw(call);
    if (call.state === 'ringing') setText(element('said'), `Incoming call from ${element('peer').textContent}`);
    element('call').focus(); // not the button, which somebody who is typing would press by accident
  }

  /** @param {string} panel keypad, transfer, or none */
  #expand(panel) {
    for (const id of ['keypad', 'transfer']) {
      element(id).hidden = id !== panel;
      element(`show-${id}`).ariaExpanded = String(id === panel);
    }
    if (panel === 'transfer') element('transfer-to').focus();
  }

  /** @param {Call} call */
  #draw(call) {
    const { state, peer } = call, name = peer.name || peer.address || 'Unknown caller';
    if (state !== 'ringing' && element('offer').contains(document.activeElement)) element('call').focus();
    element('call').hidden = state === 'ended';
    element('offer').hidden = state !== 'ringing';
    element('controls').hidden = state === 'ringing';
    element('hold').ariaDisabled = element('show-transfer').ariaDisabled = String(state !== 'active');
    setText(element('peer'), name);
    setText(element('address'), peer.address === name ? '' : peer.address);
    setText(element('state'), stateOf(call));
    const seconds = Math.floor((Date.now() - call.since) / 1000);
    setText(element('duration'), call.since ? `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}` : '');
    toggle('mute', call.muted, call.muted ? 'Unmute' : 'Mute');
    toggle('hold', call.held, call.held ? 'Resume' : 'Hold');
    showProblem(call.problem);
    document.title = state === 'ended' ? this.#title : `${stateOf(call)}: ${name}`;
    this.#sound(call);
    if (state !== 'ringing') setText(element('said'), stateOf(call));
    if (state === 'ended') clearInterval(this.#clock);
  }

  /** @param {Call} call */
  #sound({ state, audio }) {
    play(state === 'ringing' ? 'ring' : state === 'alerting' && !audio ? 'ringback' : undefined);
    const stream = state !== 'ended' && audio || null;
    if (this.#speaker.srcObject === stream) return;
    this.#speaker.srcObject = stream;
    if (stream) this.#speaker.play().catch(() => {}); // the call has ended meanwhile
  }
}
