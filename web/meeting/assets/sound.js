// Web Audio: the level meter, the speaker test, silence for a call without a microphone, and mixing.

import { routeToSpeaker } from './devices.js';

const meterRange = 60; // dB
const meterInterval = 80; // ms

/** @type {AudioContext | undefined} */
let shared;
export const audioContext = () => shared ??= new AudioContext(); // not before a click, or it would be suspended

// A call that resumes after a reload needs silence before any click.
for (const type of ['click', 'keydown']) addEventListener(type, () => shared?.resume());

/** @type {MediaStream | undefined} */
let silent;

/** silence keeps RTP flowing, so that the node does not take the call for lost. */
export function silence() {
  if (!silent) {
    const output = audioContext().createMediaStreamDestination();
    const source = new ConstantSourceNode(audioContext(), { offset: 0 });
    source.connect(output);
    source.start();
    silent = output.stream;
  }
  return silent;
}

/**
 * mix sums the audio of streams, until close is called. A disabled track adds silence.
 * @param {MediaStream[]} streams
 */
export function mix(...streams) {
  const output = audioContext().createMediaStreamDestination();
  const sources = streams.map(stream => audioContext().createMediaStreamSource(stream));
  for (const source of sources) source.connect(output);
  return { stream: output.stream, close: () => sources.forEach(source => source.disconnect()) };
}

/**
 * watchLevel reports a stream's peak level, from 0 to 1, until the returned function is called.
 * @param {MediaStream} stream
 * @param {(level: number, samples: Float32Array) => void} report
 */
export function watchLevel(stream, report) {
  const source = audioContext().createMediaStreamSource(stream);
  const analyser = audioContext().createAnalyser();
  const samples = new Float32Array(analyser.fftSize);
  source.connect(analyser);
  const timer = setInterval(() => {
    analyser.getFloatTimeDomainData(samples);
    report(Math.max(0, 1 + 20 * Math.log10(Math.max(0, ...samples)) / meterRange), samples);
  }, meterInterval);
  return () => {
    clearInterval(timer);
    source.disconnect();
  };
}

/** playChime plays a major chord, note by note, on the chosen speaker. */
export async function playChime() {
  const context = audioContext();
  const output = context.createMediaStreamDestination();
  const audio = new Audio();
  audio.srcObject = output.stream;
  await routeToSpeaker(audio);
  const notes = [523, 659, 784].map((frequency, i) => {
    const start = context.currentTime + 0.1 + i * 0.25;
    const note = new OscillatorNode(context, { frequency });
    const envelope = new GainNode(context, { gain: 0 });
    envelope.gain.setTargetAtTime(0.2, start, 0.01).setTargetAtTime(0, start + 0.3, 0.25);
    note.connect(envelope).connect(output);
    note.start(start);
    note.stop(start + 1.5);
    return new Promise(resolve => note.addEventListener('ended', resolve));
  });
  await Promise.all([audio.play(), ...notes]);
  audio.srcObject = null;
}
