/** Each pattern has its frequencies in Hz, and the seconds for which they sound and then pause. */
const patterns = {
  ring: { frequencies: [660, 880], on: 1, off: 2, gain: 0.12 },
  ringback: { frequencies: [425], on: 1, off: 4, gain: 0.08 },
};

/** @type {AudioContext | undefined} */
let context;
/** @type {{ name?: string, source?: AudioBufferSourceNode }} */
let playing = {};

/** Browsers play no sound before the user has touched the page. */
export const mayRing = () => navigator.userActivation?.hasBeenActive ?? true;

/**
 * play repeats a sound until it is called with another, or with none. It needs no timers, which browsers slow down in a hidden page.
 * @param {keyof patterns} [name]
 */
export function play(name) {
  if (name) (context ??= new AudioContext()).resume();
  if (name === playing.name || !context) return;
  playing.source?.stop();
  playing = { name };
  if (!name) return;
  const { frequencies, on, off, gain } = patterns[name], { sampleRate } = context;
  const buffer = new AudioBuffer({ sampleRate, length: (on + off) * sampleRate }), samples = buffer.getChannelData(0);
  for (let i = 0; i < on * sampleRate; i++) {
    const time = i / sampleRate, fade = Math.min(1, 50 * time, 50 * (on - time));
    for (const frequency of frequencies) samples[i] += gain * fade * Math.sin(2 * Math.PI * frequency * time);
  }
  playing.source = new AudioBufferSourceNode(context, { buffer, loop: true });
  playing.source.connect(context.destination);
  playing.source.start();
}
