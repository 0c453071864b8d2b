import { routeToSpeaker } from './devices.js';
import { audioContext } from './sound.js';

/** Each pattern has its frequencies in Hz, and the seconds for which they sound and then pause. */
const patterns = {
  ring: { frequencies: [660, 880], on: 1, off: 2, gain: 0.12 },
  ringback: { frequencies: [425], on: 1, off: 4, gain: 0.08 },
  waiting: { frequencies: [425], on: 0.25, off: 4.75, gain: 0.08 },
};

// It exists from the start, because Safari lets it run only from within a click. sound.js resumes it then.
const context = audioContext();
const headset = Object.assign(new Audio(), { autoplay: true }), toHeadset = context.createMediaStreamDestination();
/** @type {{ name?: string, source?: AudioBufferSourceNode }} */
let playing = {};

/** Browsers play no sound before the user has touched the page. */
export const mayRing = () => context.state === 'running';

/** @param {() => void} listener is called when mayRing changes */
export const watchRinger = listener => context.addEventListener('statechange', listener);

/**
 * play repeats a sound until it is called with another, or with none. It needs no timers, which browsers slow down in a hidden page.
 * @param {keyof typeof patterns} [name]
 */
export function play(name) {
  if (name) context.resume();
  if (name === playing.name) return;
  playing.source?.stop();
  playing = { name };
  const inHeadset = name && name !== 'ring'; // the user may not be wearing it when a call comes
  headset.srcObject = inHeadset ? toHeadset.stream : null;
  if (inHeadset) routeToSpeaker(headset);
  if (!name) return;
  const { frequencies, on, off, gain } = patterns[name], { sampleRate } = context;
  const buffer = new AudioBuffer({ sampleRate, length: (on + off) * sampleRate }), samples = buffer.getChannelData(0);
  for (let i = 0; i < on * sampleRate; i++) {
    const time = i / sampleRate, fade = Math.min(1, 50 * time, 50 * (on - time));
    for (const frequency of frequencies) samples[i] += gain * fade * Math.sin(2 * Math.PI * frequency * time);
  }
  playing.source = new AudioBufferSourceNode(context, { buffer, loop: true });
  playing.source.connect(inHeadset ? toHeadset : context.destination);
  playing.source.start();
}
