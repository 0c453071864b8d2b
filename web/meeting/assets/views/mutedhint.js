// Tells a user who speaks while muted.

import { element } from '../dom.js';
import { watchSpeech } from '../speech.js';
import { floatingWindow } from './floating.js';
import { preferenceSwitch } from './settings.js';

const hintDuration = 6000; // ms
/** A user who speaks so soon after muting has muted for that purpose. */
const grace = 5000;
/** The time until the next hint. It doubles with each one that the user ignores. */
const firstPause = 60_000;

/** @param {import('../main.js').Page} page */
export function mutedHintView({ meeting, devices, toolbar, panels, redraw }) {
  const hint = element('muted-hint'), enabled = preferenceSwitch('hint-when-muted', redraw);
  /** @type {MediaStreamTrack | null} */
  let watched = null;
  /** @type {(() => void) | null} */
  let stopWatching = null;
  let quietUntil = 0, pause = firstPause, timer = 0;

  function show() {
    if (performance.now() < quietUntil || document.hidden && !floatingWindow()) return;
    quietUntil = performance.now() + pause;
    hint.hidden = false;
    timer = setTimeout(() => {
      pause *= 2;
      hide();
      redraw();
    }, hintDuration);
    redraw();
  }

  function hide() {
    clearTimeout(timer);
    if (hint.contains(document.activeElement)) toolbar.focus('mute');
    hint.hidden = true;
  }

  element('muted-unmute').addEventListener('click', () => meeting.setMuted(false));

  return () => {
    const { id, silenced, inLobby, waits, asked } = meeting.self;
    const couldSpeak = id && !silenced && !inLobby && !waits, hasNotice = asked || meeting.sharesSound;
    const mayChangeDevice = panels.current === 'settings'; // a phone cannot open a second microphone
    const track = meeting.muted && enabled.checked && couldSpeak && !hasNotice && !mayChangeDevice ? devices.microphone.track : null;
    if (track === watched) return;
    watched = track;
    hide();
    quietUntil = Math.max(quietUntil, performance.now() + grace);
    stopWatching?.();
    stopWatching = track && watchSpeech(track, show);
  };
}
