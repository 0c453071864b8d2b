import { dialable } from './address.js';
import { create, element, field, onSubmit, setText } from './dom.js';
import { connectHeadset, devices, isMuted, microphoneProblem, toggleMute } from './headset.js';
import { showProblem } from './problem.js';
import { play } from './ringer.js';
import { minutes } from './words.js';

/** @import { Call } from './call.js' */
/** @import { Calls } from './calls.js' */

const digits = [...'123456789*0#'];
const states = { ringing: 'Incoming call', calling: 'Calling…', alerting: 'Ringing…', refused: 'Not connected',
  connecting: 'Connecting…', active: 'Connected', ended: '' };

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

/** @param {Calls} calls */
function toneOf({ current, other }) {
  if (current?.state === 'ringing') return 'ring';
  if (other?.state === 'ringing') return 'waiting';
  return current?.state === 'alerting' && !current.audio ? 'ringback' : undefined;
}

/** CallView shows the calls, and plays their sounds. */
export class CallView {
  #calls;
  /** @type {Call | undefined} the one that is shown as the current one */
  #call;
  #clock = 0;
  #title = '';

  /**
   * @param {Calls} calls
   * @param {(address: string) => void} [consult] makes the second call of an attended transfer
   */
  constructor(calls, consult) {
    this.#calls = calls;
    /** @type {Record<string, () => void>} */
    const actions = {
      'answer': () => this.#call?.answer(),
      'decline': () => this.#call?.hangUp(),
      'hang-up': () => this.#call?.hangUp(),
      'mute': toggleMute,
      'hold': () => this.#call?.hold(!this.#call.held),
      'answer-other': () => calls.other?.answer(),
      'decline-other': () => calls.other?.hangUp(),
      'swap': () => calls.swap(),
      'connect': () => calls.connect(),
      'show-keypad': () => this.#expand(element('keypad').hidden ? 'keypad' : ''),
      'show-transfer': () => this.#call?.state === 'active' && this.#expand(element('transfer').hidden ? 'transfer' : ''),
    };
    for (const [id, action] of Object.entries(actions)) element(id).addEventListener('click', action);
    element('keypad').append(...digits.map(digit =>
      create('button', { type: 'button', textContent: digit, onclick: () => this.#call?.press(digit) })));
    addEventListener('keydown', ({ key, target, repeat, ctrlKey, metaKey }) => {
      if (digits.includes(key) && !repeat && !ctrlKey && !metaKey && !(target instanceof HTMLInputElement)) this.#call?.press(key);
    });
    onSubmit('transfer', ({ submitter }) => {
      const address = dialable(field('transfer-to').value);
      if (submitter === element('consult')) consult?.(address);
      else if (address) this.#call?.transfer(address);
    });
    addEventListener('beforeunload', event => (this.#call?.state === 'active' || calls.other) && event.preventDefault());
    calls.addEventListener('change', () => this.#draw());
    devices.addEventListener('change', () => this.#call && this.#draw());
    connectHeadset(calls);
  }

  /** @param {Call | undefined} call */
  #turnTo(call) {
    if (!this.#call) this.#title = document.title;
    this.#call = call;
    clearInterval(this.#clock);
    if (call) this.#clock = setInterval(() => this.#drawCurrent(call), 1000);
    else document.title = this.#title;
    field('transfer-to').value = '';
    this.#expand('');
    element('call').hidden = !call;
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

  #draw() {
    const { current, other, problem } = this.#calls, ringing = [current, other].find(call => call?.state === 'ringing');
    if (current !== this.#call) this.#turnTo(current);
    if (current) this.#drawCurrent(current);
    if (!other && element('other').contains(document.activeElement)) element('call').focus();
    const appears = other && element('other').hidden;
    element('other').hidden = !other;
    element('consult').hidden = Boolean(other);
    if (other) this.#drawOther(other);
    if (appears) element('other').scrollIntoView({ block: 'nearest' });
    element('sound-blocked').hidden = !devices.soundBlocked;
    showProblem(current && current.state !== 'refused' && microphoneProblem() || problem);
    setText(element('said'), ringing ? `Incoming call from ${ringing.name}` : current ? stateOf(current) : '');
    play(toneOf(this.#calls));
  }

  /** @param {Call} call */
  #drawOther(call) {
    const waits = call.state === 'ringing';
    setText(element('other-peer'), call.name);
    setText(element('other-state'), waits ? 'Incoming call, waiting' : stateOf(call));
    element('other-offer').hidden = !waits;
    element('other-controls').hidden = waits;
    setText(element('connect'), call.incoming && this.#call?.incoming ? 'Connect the callers' : 'Complete transfer');
    element('swap').ariaDisabled = element('connect').ariaDisabled = String(!this.#calls.bothSettled);
  }

  /** @param {Call} call */
  #drawCurrent(call) {
    const { state, peer, name } = call;
    if (state !== 'ringing' && element('offer').contains(document.activeElement)) element('call').focus();
    element('offer').hidden = state !== 'ringing';
    element('controls').hidden = state === 'ringing';
    element('hold').ariaDisabled = element('show-transfer').ariaDisabled = String(state !== 'active');
    setText(element('peer'), name);
    setText(element('address'), peer.address === name ? '' : peer.address);
    setText(element('state'), stateOf(call));
    setText(element('duration'), call.since ? minutes((Date.now() - call.since) / 1000) : '');
    toggle('mute', isMuted(), isMuted() ? 'Unmute' : 'Mute');
    toggle('hold', call.held, call.held ? 'Resume' : 'Hold');
    document.title = `${stateOf(call)}: ${name}`;
  }
}
