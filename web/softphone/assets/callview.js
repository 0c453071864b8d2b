import { element, field, setText } from './dom.js';
import { connectHeadset, devices, isMuted, microphoneProblem, toggleMute } from './headset.js';
import { t } from './i18n.js';
import { createKeys, digits } from './keypad.js';
import { showProblem } from './problem.js';
import { play } from './ringer.js';
import { keepAwake } from './wakelock.js';
import { minutes } from './words.js';

/** @import { Call } from './call.js' */
/** @import { Calls } from './calls.js' */

/** @param {Call} call */
function stateOf(call) {
  if (call.interrupted) return t('state.interrupted');
  if (call.transferring) return t('state.transferring');
  if (call.held) return t('state.held');
  return call.state === 'ended' ? '' : t(`state.${call.state}`);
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
  #title;

  /**
   * @param {Calls} calls
   * @param {() => string} title returns the document's title between calls
   */
  constructor(calls, title) {
    this.#title = title;
    this.#calls = calls;
    /** @type {Record<string, () => void>} */
    const actions = {
      'answer': () => this.#call?.answer(),
      'decline': () => this.#call?.hangUp(),
      'hang-up': () => this.#call?.hangUp(),
      'mute': toggleMute,
      'hold': () => this.#call?.hold(!this.#call.held),
      'record': () => this.#call?.record(!this.#call.recorder.canStop),
      'answer-other': () => calls.other?.answer(),
      'decline-other': () => calls.other?.hangUp(),
      'swap': () => calls.swap(),
      'connect': () => calls.connect(),
      'show-keypad': () => this.#expand(element('keypad').hidden ? 'keypad' : ''),
      'show-transfer': () => this.#call?.state === 'active' && this.#expand(element('transfer').hidden ? 'transfer' : ''),
    };
    for (const [id, action] of Object.entries(actions)) element(id).addEventListener('click', action);
    element('keypad').append(...createKeys(digit => this.#call?.press(digit)));
    addEventListener('keydown', ({ key, target, repeat, ctrlKey, metaKey }) => {
      if (digits.includes(key) && !repeat && !ctrlKey && !metaKey && !(target instanceof HTMLInputElement)) this.#call?.press(key);
    });
    addEventListener('beforeunload', event => (this.#call?.state === 'active' || calls.other) && event.preventDefault());
    calls.addEventListener('change', () => this.#draw());
    devices.addEventListener('change', () => this.#call && this.#draw());
    addEventListener('languagechange', () => {
      if (!calls.current) calls.problem = calls.outcome = ''; // they are in the old language
      this.#draw();
    });
    connectHeadset(calls);
    calls.addEventListener('change', () => keepAwake(Boolean(calls.current)));
    document.title = title();
  }

  /** @param {Call | undefined} call */
  #turnTo(call) {
    this.#call = call;
    clearInterval(this.#clock);
    if (call) this.#clock = setInterval(() => this.#drawCurrent(call), 1000);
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
    else document.title = this.#title();
    if (!other && element('other').contains(document.activeElement)) element('call').focus();
    const appears = other && element('other').hidden;
    element('other').hidden = !other;
    element('consult').hidden = Boolean(other);
    if (other) this.#drawOther(other);
    if (appears) element('other').scrollIntoView({ block: 'nearest' });
    element('sound-blocked').hidden = !devices.soundBlocked;
    showProblem(current && current.state !== 'refused' && microphoneProblem() || problem);
    setText(element('said'), ringing ? t('call.from', { name: ringing.name }) : current ? stateOf(current) : '');
    play(toneOf(this.#calls));
  }

  /** @param {Call} call */
  #drawOther(call) {
    const waits = call.state === 'ringing';
    setText(element('other-peer'), call.name);
    setText(element('other-state'), waits ? t('state.waiting') : stateOf(call));
    element('other-offer').hidden = !waits;
    element('other-controls').hidden = waits;
    setText(element('connect'), call.incoming && this.#call?.incoming ? t('transfer.connect') : t('transfer.complete'));
    element('swap').ariaDisabled = element('connect').ariaDisabled = String(!this.#calls.bothSettled);
  }

  /** @param {Call} call */
  #drawCurrent(call) {
    const { state, name, detail } = call;
    if (state !== 'ringing' && element('offer').contains(document.activeElement)) element('call').focus();
    element('offer').hidden = state !== 'ringing';
    element('controls').hidden = state === 'ringing';
    element('hold').ariaDisabled = element('show-transfer').ariaDisabled = String(state !== 'active');
    setText(element('peer'), name);
    setText(element('address'), detail);
    setText(element('state'), stateOf(call));
    setText(element('duration'), call.since ? minutes((Date.now() - call.since) / 1000) : '');
    toggle('mute', isMuted(), isMuted() ? t('call.unmute') : t('call.mute'));
    toggle('hold', call.held, call.held ? t('call.resume') : t('call.hold'));
    const { recording, canStart, canStop } = call.recorder;
    element('record').hidden = !canStart && !canStop;
    toggle('record', canStop, t(canStop ? 'recording.stop' : 'recording.start'));
    setText(element('recording'), recording ? t('recording.on') : '');
    document.title = `${stateOf(call)}: ${name}`;
  }
}
