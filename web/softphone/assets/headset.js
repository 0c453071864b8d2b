// The page's microphone and speaker, and the choice of them.

import { Devices, drawChoices } from './devices.js';
import { element, field, setText } from './dom.js';
import { lookUp, t } from './i18n.js';
import { playChime } from './sound.js';

/** @import { Calls } from './calls.js' */

/** @type {MediaDeviceKind[]} */
const kinds = ['audioinput', 'audiooutput'];

export const devices = new Devices();

export const microphoneProblem = () => lookUp(devices.problem ?? '') ?? '';

/** openMicrophone also unmutes it, and reports whether it is open. */
export async function openMicrophone() {
  devices.muted = false;
  if (!devices.microphone.stream) await devices.microphone.open();
  return Boolean(devices.microphone.stream);
}

export const isMuted = () => devices.muted || !devices.microphone.stream && !devices.microphone.opening;

export function toggleMute() {
  if (isMuted()) openMicrophone();
  else devices.muted = true;
}

/**
 * connectHeadset plays the current call, and closes the microphone after the last one.
 * @param {Calls} calls
 */
export function connectHeadset(calls) {
  /** @type {MediaStream | undefined} */
  let playing;
  const release = () => {
    if (!calls.current || calls.current.state === 'ringing' && !calls.other) devices.close();
  };
  calls.addEventListener('change', () => {
    const audio = calls.current?.audio;
    if (audio !== playing) devices.play(audio ?? new MediaStream());
    playing = audio;
    release();
  });
  for (const kind of kinds) element(kind).addEventListener('change', () => devices.choose(kind, field(kind).value));
  element('test-speaker').addEventListener('click', playChime);
  element('settings').addEventListener('toggle', async () => { // browsers name the devices only after a permission
    if (!element('settings').hasAttribute('open') || calls.current || devices.list.some(device => device.label)) return;
    await devices.microphone.open();
    setText(element('settings-note'), microphoneProblem());
    release();
  });
  const draw = () => kinds.forEach(kind => drawChoices(kind, devices.list, t('device.default')));
  devices.addEventListener('change', draw);
  addEventListener('languagechange', draw);
}
