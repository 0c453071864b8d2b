// Detects speech at a muted microphone.

import { watchLevel } from './sound.js';

/** So many readings of the level meter, about two seconds, are judged together. */
const readings = 25;
const minVoiced = 10;
const minLevel = -42; // dBFS
/** Speech rises so far above its pauses, and the noise of a fan does not. */
const minRise = 10; // dB

/**
 * watchSpeech reports speech until the returned function is called. A muted track is silent, so it measures a clone. That is
 * connected to nothing but the level meter.
 * @param {MediaStreamTrack} track
 * @param {() => void} report
 */
export function watchSpeech(track, report) {
  const clone = track.clone();
  clone.enabled = true;
  /** @type {number[]} */
  let levels = [];
  const stopMeter = watchLevel(new MediaStream([clone]), (peak, samples) => {
    if (!peak && !levels.length) return; // the meter starts with silence, which is no pause
    levels = [...levels, sustainedLevel(samples)].slice(-readings);
    const pause = levels.toSorted((a, b) => a - b)[2]; // the very lowest may be dropouts
    if (levels.filter(level => level > Math.max(minLevel, pause + minRise)).length >= minVoiced) report();
  });
  return () => {
    stopMeter();
    clone.stop();
  };
}

/**
 * sustainedLevel returns the dBFS of the quietest quarter of a reading. A vowel fills all four, and a keystroke does not.
 * @param {Float32Array} samples
 */
function sustainedLevel(samples) {
  const size = samples.length / 4;
  const powers = [0, 1, 2, 3].map(i => samples.subarray(i * size, (i + 1) * size).reduce((sum, s) => sum + s * s, 0) / size);
  return 10 * Math.log10(Math.min(...powers));
}
