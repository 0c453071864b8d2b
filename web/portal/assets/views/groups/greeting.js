// A menu's greeting: the field that takes a file or records one, and its prompt in the API.

import { all, get, path, post, remove, request } from '../../api.js';
import { dialog } from '../../dialogs.js';
import { button, h } from '../../dom.js';
import { FieldError } from '../../fielderrors.js';
import { field } from '../../forms.js';
import { t } from '../../i18n.js';
import { query } from '../../listing.js';

/** @typedef {import('./form.js').Group} Group */

/** uploadedHere begins the names of the prompts that the menu's dialog makes. */
const uploadedHere = 'custom-menu-greeting-';

const sampleRate = 16000, longestRecording = 115_000; // Hz, ms

/**
 * toWAV converts what a browser has recorded, because the API reads neither WebM nor MP4.
 * @param {Blob} recorded
 */
async function toWAV(recorded) {
  const sound = await new OfflineAudioContext(1, 1, sampleRate).decodeAudioData(await recorded.arrayBuffer());
  const samples = Int16Array.from(sound.getChannelData(0), s => Math.max(-1, Math.min(1, s)) * 0x7fff);
  const format = [Uint32Array.of(16), Uint16Array.of(1, 1), Uint32Array.of(sampleRate, 2 * sampleRate), Uint16Array.of(2, 16)]; // mono PCM
  const size = samples.byteLength;
  return new File(['RIFF', Uint32Array.of(36 + size), 'WAVEfmt ', ...format, 'data', Uint32Array.of(size), samples], 'greeting.wav');
}

/** GreetingField is a Field of editor.js. Its value is a file, which has no name if the greeting stays. */
export class GreetingField {
  #player = h('audio', { controls: true, hidden: true, 'aria-label': t('What callers hear') });
  #button = button(t('Record with the microphone'), () => this.#toggle());
  #label;
  /** @type {MediaRecorder | undefined} */
  #recorder;

  /** @param {boolean} required */
  constructor(required) {
    this.#label = field(t('Greeting'), 'file', null, {
      type: 'file', required, accept: 'audio/*,.wav,.au,.mp3,.ulaw,.alaw', onchange: () => this.#preview(),
      says: required ? t('A WAV or MP3 file, or your own voice: “Welcome. For sales, press 1.”') : t('Empty: the greeting stays.'),
    });
  }

  draw() { return h('div', { class: 'greeting' }, this.#label, Boolean(navigator.mediaDevices) && this.#button, this.#player); }

  /** @param {FormData} form */
  read(form) { return { file: form.get('file') }; }

  #preview() {
    const [file] = this.#label.control.files;
    URL.revokeObjectURL(this.#player.src);
    this.#player.hidden = !file;
    if (file) this.#player.src = URL.createObjectURL(file);
  }

  async #toggle() {
    if (this.#recorder) this.#recorder.stop();
    else {
      this.#record(await navigator.mediaDevices.getUserMedia({ audio: true }).catch(() => {
        throw new FieldError('file', t('The microphone is not available. Allow it in the browser, or choose a file.'));
      }));
    }
    return false;
  }

  /** @param {MediaStream} microphone */
  #record(microphone) {
    const recorder = this.#recorder = new MediaRecorder(microphone), input = this.#label.control, stop = () => recorder.stop();
    const limit = setTimeout(stop, input.isConnected ? longestRecording : 0);
    input.closest('dialog')?.addEventListener('close', stop);
    recorder.ondataavailable = async ({ data }) => {
      clearTimeout(limit);
      microphone.getTracks().forEach(track => track.stop());
      const files = new DataTransfer();
      await toWAV(data).then(file => files.items.add(file), () => {}); // it was stopped before its first sample
      input.files = files.files;
      this.#recorder = undefined;
      this.#showState();
      input.dispatchEvent(new Event('input'));
      this.#preview();
    };
    this.#player.pause();
    recorder.start();
    this.#showState();
  }

  #showState() {
    this.#button.textContent = this.#recorder ? t('Stop recording') : t('Record again');
    this.#button.className = this.#recorder ? 'danger' : '';
    this.#label.control.setCustomValidity(this.#recorder ? t('Stop the recording first.') : '');
  }
}

/**
 * uploadGreeting gives the file a new name, so that callers hear it only once the menu is saved.
 * @type {(values: import('../../editor.js').Values) => Promise<{id: string, name: string}>}
 */
export async function uploadGreeting({ file, account }) {
  const { customerId } = await get(path('accounts', account));
  return post('/prompts' + query({ name: uploadedHere + Date.now().toString(36), file: file.name, customer: customerId }), file);
}

/** @param {Partial<Group>} group */
const promptOf = async ({ menu, customerId }) =>
  (await all('/prompts' + query({ customer: customerId }))).find(p => p.name === menu?.greeting);

/**
 * removeGreeting removes the former greeting of a menu, if the dialog has uploaded it and no other menu has it.
 * @param {Partial<Group>} group
 */
export async function removeGreeting(group) {
  const prompt = group.menu?.greeting.startsWith(uploadedHere) && await promptOf(group);
  if (prompt) await remove(path('prompts', prompt.id)).catch(() => {}); // it can still be removed under Prompts
}

/** @param {Group} group */
export async function playGreeting(group) {
  const prompt = await promptOf(group);
  if (!prompt) throw new Error(t('This greeting cannot be played here. Call the menu to hear it.'));
  const src = URL.createObjectURL(await (await request('GET', path('prompts', prompt.id, 'sound'))).blob());
  await dialog(t('Greeting'), h('audio', { controls: true, autoplay: true, src, 'aria-label': t('What callers hear') }), t('Close'));
  URL.revokeObjectURL(src);
}
