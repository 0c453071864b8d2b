// The microphone, camera, screen and speaker. Only the user's own click or key press may open a capture or unmute;
// a reload reopens what was open. The exception is a softphone that the switchboard answers.

import { element } from './dom.js';
import { preference, remember } from './preferences.js';

/** Capture is one source of a local track. */
class Capture {
  /** @type {MediaStream | null} */
  stream = null;
  opening = false;
  #request = 0;
  #acquire;
  #report;

  /**
   * @param {() => Promise<MediaStream>} acquire
   * @param {(failure?: 'denied' | 'missing' | 'lost') => void} report is called after each change
   */
  constructor(acquire, report) {
    this.#acquire = acquire;
    this.#report = report;
  }

  get track() { return this.stream?.getVideoTracks()[0] ?? this.stream?.getTracks()[0] ?? null; }

  /** open replaces the stream. If close is called while the browser asks for permission, the source stays closed. */
  async open() {
    const request = ++this.#request;
    this.track?.stop(); // a phone cannot open two cameras
    this.opening = true;
    try {
      const stream = await this.#acquire();
      if (request !== this.#request) return stream.getTracks().forEach(track => track.stop());
      this.stream = stream;
      this.opening = false;
      this.track?.addEventListener('ended', () => this.stream === stream && this.close('lost'));
      this.#report();
    } catch (error) {
      if (request === this.#request) this.close(error instanceof Error && error.name === 'NotAllowedError' ? 'denied' : 'missing');
    }
  }

  /** @param {'denied' | 'missing' | 'lost'} [failure] */
  close(failure) {
    this.#request++;
    this.stream?.getTracks().forEach(track => track.stop());
    this.stream = null;
    this.opening = false;
    this.#report(failure);
  }

  toggle() { return this.stream || this.opening ? this.close() : this.open(); }
}

/** The sound of the whole system, or of this tab, would send the conference back to itself. */
const screenOptions = {
  video: { frameRate: { ideal: 15 } },
  audio: { echoCancellation: false, noiseSuppression: false, autoGainControl: false, restrictOwnAudio: true },
  systemAudio: 'exclude', windowAudio: 'exclude', selfBrowserSurface: 'exclude',
};

/** Devices dispatches change, and problem after it has set that property. */
export class Devices extends EventTarget {
  /** @type {MediaDeviceInfo[]} */
  list = [];
  /** @type {import('./i18n.js').Key | undefined} */
  problem;
  /** The browser plays nothing before a click, which happens after a reload without a microphone. */
  soundBlocked = false;
  #muted = false;
  #speaker = new Audio();

  microphone = new Capture(() => openPreferred('audio', { echoCancellation: true, channelCount: 1 }), failure => {
    if (failure === 'lost') this.#muted = true;
    this.#captureChanged(failure && `microphone.${failure}`);
  });

  camera = new Capture(() => openPreferred('video', { width: { ideal: 1280 }, height: { ideal: 720 } }),
    failure => this.#captureChanged(failure && `camera.${failure}`));

  // Cancelling the browser's picker, or its "Stop sharing", is no problem.
  screen = new Capture(() => navigator.mediaDevices.getDisplayMedia(screenOptions),
    failure => this.#captureChanged(failure === 'missing' ? 'screen.missing' : undefined));

  constructor() {
    super();
    navigator.mediaDevices?.addEventListener('devicechange', () => this.#enumerate());
    for (const type of ['click', 'keydown']) addEventListener(type, () => this.soundBlocked && this.#startSpeaker());
    this.#enumerate();
  }

  get muted() { return this.#muted; }

  set muted(muted) {
    this.#muted = muted;
    this.#changed();
  }

  /**
   * choose switches to another device. A closed microphone or camera stays closed.
   * @param {MediaDeviceKind} kind
   * @param {string} id
   */
  choose(kind, id) {
    remember(kind, id);
    const capture = kind === 'audioinput' ? this.microphone : this.camera;
    if (kind === 'audiooutput') routeToSpeaker(this.#speaker);
    else if (capture.stream) capture.open();
  }

  /** @param {MediaStream} stream the conference's audio */
  play(stream) {
    this.#speaker.srcObject = stream;
    routeToSpeaker(this.#speaker);
    this.#startSpeaker();
  }

  async #startSpeaker() {
    const blocked = await this.#speaker.play().then(() => false, error => error.name === 'NotAllowedError'); // else it was replaced
    if (blocked === this.soundBlocked) return;
    this.soundBlocked = blocked;
    this.#changed();
  }

  close() {
    this.#speaker.srcObject = null;
    this.soundBlocked = false;
    for (const capture of [this.microphone, this.camera, this.screen]) capture.close();
  }

  /** @param {import('./i18n.js').Key} [problem] */
  #captureChanged(problem) {
    this.problem = problem && !isSecureContext ? 'device.insecure' : problem;
    this.#changed();
    if (this.soundBlocked) this.#startSpeaker(); // a page that captures may play
    if (problem) this.dispatchEvent(new Event('problem'));
    this.#enumerate(); // browsers name the devices only after a permission
  }

  async #enumerate() {
    this.list = await navigator.mediaDevices?.enumerateDevices() ?? [];
    this.#changed();
  }

  #changed() {
    if (this.microphone.track) this.microphone.track.enabled = !this.#muted;
    this.dispatchEvent(new Event('change'));
  }
}

/**
 * openPreferred opens the chosen device, or the default one if that is unplugged.
 * @param {'audio' | 'video'} kind
 * @param {MediaTrackConstraints} constraints
 */
async function openPreferred(kind, constraints) {
  const exact = preference(`${kind}input`);
  try {
    if (exact) return await navigator.mediaDevices.getUserMedia({ [kind]: { ...constraints, deviceId: { exact } } });
  } catch (error) {
    if (!['OverconstrainedError', 'NotFoundError'].includes(/** @type {Error} */ (error).name)) throw error;
  }
  return navigator.mediaDevices.getUserMedia({ [kind]: constraints });
}

/** @param {HTMLAudioElement} audio */
export async function routeToSpeaker(audio) {
  await audio.setSinkId?.(preference('audiooutput')).catch(() => {}); // it is unplugged, so the default one plays
}

/**
 * drawChoices leaves unchanged options alone, or an open list would close.
 * @param {MediaDeviceKind} kind
 * @param {MediaDeviceInfo[]} all
 * @param {string} defaultLabel
 */
export function drawChoices(kind, all, defaultLabel) {
  const named = all.filter(d => d.kind === kind && d.label && d.deviceId !== 'default');
  const choices = [[defaultLabel, ''], ...named.map(d => [d.label, d.deviceId])];
  const select = element(kind), signature = JSON.stringify(choices);
  if (select.dataset.choices === signature) return;
  select.dataset.choices = signature;
  select.replaceChildren(...choices.map(([label, id]) => new Option(label, id, false, id === preference(kind))));
}
