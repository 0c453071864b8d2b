// The choice of devices and language. The same elements serve before the call and in its panel.

import { drawChoices } from '../devices.js';
import { element, field } from '../dom.js';
import { language, languages, setLanguage, t } from '../i18n.js';
import { preference, remember } from '../preferences.js';
import { playChime, watchLevel } from '../sound.js';

/** @type {MediaDeviceKind[]} */
const kinds = ['audioinput', 'audiooutput', 'videoinput'];

/**
 * preferenceSwitch returns a switch that is on at first, and that the browser remembers.
 * @param {string} id
 * @param {() => void} changed
 */
export function preferenceSwitch(id, changed) {
  const input = field(id);
  input.checked = preference(id) !== 'off';
  input.addEventListener('change', () => {
    remember(id, input.checked ? 'on' : 'off');
    changed();
  });
  return input;
}

/** @param {import('../main.js').Page} page */
export function settingsView({ room, devices, meeting, panels }) {
  const meter = /** @type {HTMLMeterElement} */ (element('level'));
  /** @type {MediaStream | null} */
  let metered = null;
  /** @type {(() => void) | null} */
  let stopMeter = null;

  panels.add({ name: 'settings', title: 'settings.title', place: 'menu' });
  for (const kind of kinds) element(kind).addEventListener('change', () => devices.choose(kind, field(kind).value));
  element('test-speaker').addEventListener('click', playChime);
  element('test-microphone').addEventListener('click', () => {
    devices.microphone.open();
    element('audioinput').focus(); // the meter takes the button's place
  });
  element('language').append(...Object.entries(languages).map(([code, name]) => new Option(name, code)));
  element('language').addEventListener('change', () => setLanguage(field('language').value));
  field('language').value = language;

  return () => {
    const parent = element(meeting.entered ? 'settings-panel' : 'setup');
    if (element('settings').parentElement !== parent) parent.append(element('settings'));
    const stream = !meeting.entered || panels.current === 'settings' ? devices.microphone.stream : null;
    if (stream !== metered) {
      stopMeter?.();
      stopMeter = stream && watchLevel(stream, level => { meter.value = level; });
      metered = stream;
    }
    meter.hidden = !stream;
    element('test-microphone').hidden = Boolean(stream);
    element('camera-field').hidden = room.details?.video === false;
    for (const kind of kinds) drawChoices(kind, devices.list, t('device.default'));
  };
}
