// Icons and avatars.

import { setText } from './dom.js';
import { isBrowser } from './language.js';

const slash = 'M3 3l18 18';
const microphone = 'M9 6a3 3 0 0 1 6 0v5a3 3 0 0 1-6 0zM5 11a7 7 0 0 0 14 0M12 18v3';
const camera = 'M5 6h9a2 2 0 0 1 2 2v8a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V8a2 2 0 0 1 2-2zM16 10.5l5-3v9l-5-3';
const bust = 'M5.5 8a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0M2.5 20a6.5 5.5 0 0 1 13 0';
/** @param {number} y */
const dots = y => [5, 11, 17].map(x => `M${x} ${y}a1 1 0 1 0 2 0a1 1 0 1 0-2 0`).join('');

const paths = {
  microphone,
  microphoneOff: microphone + slash,
  camera,
  cameraOff: camera + slash,
  screen: 'M3 4h18v13H3zM8 21h8M12 14V8M9 10.5l3-3 3 3',
  hand: 'M8 13V5.5a1.5 1.5 0 0 1 3 0V11V4a1.5 1.5 0 0 1 3 0v7V5.5a1.5 1.5 0 0 1 3 0V12V8.5a1.5 1.5 0 0 1 3 0V15a6 6 0 0 1-6 6h-1.5'
    + 'a6 6 0 0 1-5-2.7L4 13.5a1.5 1.5 0 0 1 2.4-1.8z',
  leave: 'M2 12.5c5.5-5.5 14.5-5.5 20 0L19.5 16 16 14v-2.3a13 13 0 0 0-8 0V14l-3.5 2z',
  phone: 'M4 4h4l2 5-2.5 1.5a12 12 0 0 0 6 6L15 14l5 2v4A16 16 0 0 1 4 4z',
  person: 'M8 8a4 4 0 1 0 8 0a4 4 0 1 0-8 0M5 20a7 5 0 0 1 14 0',
  people: `${bust}M16 4.7a3.5 3.5 0 0 1 0 6.6M18 15a6 5.5 0 0 1 3.5 5`,
  invite: `${bust}M16 10h6M19 7v6`,
  remove: `${bust}M16 10h6`,
  attach: 'M17 7v9a5 5 0 0 1-10 0V6.5a3.5 3.5 0 0 1 7 0V16a2 2 0 0 1-4 0V8',
  download: 'M12 4v11M7 10l5 5 5-5M5 20h14',
  chat: 'M4 4h16v13H8l-4 4zM8 9h8M8 12.5h5',
  captions: 'M3 5h18v14H3zM6.5 12h3M12.5 12h5M6.5 15.5h7M16.5 15.5h1',
  moderation: 'M12 3l8 3v6c0 4.5-3.5 7.7-8 9-4.5-1.3-8-4.5-8-9V6zM9 12l2 2 4-4',
  breakout: 'M3 5h8v6H3zM13 5h8v6h-8zM8 14h8v6H8z',
  help: 'M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M9.5 9.5a2.5 2.5 0 1 1 3.5 2.3c-.7.4-1 1-1 1.7M12 17h.1',
  interpretation: 'M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M3 12h18M12 3c-5 5-5 13 0 18 5-5 5-13 0-18',
  keypad: dots(6) + dots(12) + dots(18),
  more: dots(12),
  settings: 'M4 7h9M17 7h3M4 17h3M11 17h9M13 7a2 2 0 1 0 4 0a2 2 0 1 0-4 0M7 17a2 2 0 1 0 4 0a2 2 0 1 0-4 0',
  keyboard: 'M2 6h20v12H2zM6 10h.1M10 10h.1M14 10h.1M18 10h.1M8 14h8',
  grid: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  speaker: 'M3 5h18v14H3zM16 5v14M16 12h5',
  fullscreen: 'M4 9V4h5M15 4h5v5M20 15v5h-5M9 20H4v-5',
  floating: 'M3 5h18v14H3zM12 12h6v4h-6z',
  browser: 'M5 6h14v10H5zM2 19h20',
  reaction: 'M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0M9 9v1M15 9v1M8 14a4.5 4.5 0 0 0 8 0',
  pin: 'M8 3h8M9 3v7l-3 5h12l-3-5V3M12 15v6',
  shrink: 'M9 4v5H4M20 9h-5V4M15 20v-5h5M4 15h5v5',
  previous: 'M15 5l-7 7 7 7',
  next: 'M9 5l7 7-7 7',
  sound: 'M4 9.5h3.5L12 5v14l-4.5-4.5H4zM15.5 9a4 4 0 0 1 0 6M18 6a8 8 0 0 1 0 12',
  connection: 'M6 19v-4M12 19v-9M18 19V5',
  fair: 'M6 19v-4M12 19v-9M18 19v-.1',
  weak: 'M5 19v-4M11 19v-8M19 5v9M19 19v-.1',
  lost: 'M5 20v-3M12 20v-5M19 20V5M4 4l6 6M10 4l-6 6',
  close: 'M6 6l12 12M18 6L6 18',
};

/** @typedef {keyof typeof paths} Icon */

/**
 * setIcon makes an icon the only child of an element.
 * @param {HTMLElement} target
 * @param {Icon} name
 * @param {string} [label] for a button without text
 */
export function setIcon(target, name, label) {
  if (label && target.title !== label) target.title = target.ariaLabel = label;
  if (target.querySelector('path')?.getAttribute('d') === paths[name]) return;
  const [svg, path] = ['svg', 'path'].map(tag => document.createElementNS('http://www.w3.org/2000/svg', tag));
  svg.setAttribute('viewBox', '0 0 24 24');
  svg.ariaHidden = 'true';
  path.setAttribute('d', paths[name]);
  svg.append(path);
  target.replaceChildren(svg);
}

/**
 * setAvatar shows a name's initial, or a phone for a number. A name has the same colour for everybody.
 * @param {HTMLElement} target
 * @param {string} name as in the roster
 */
export function setAvatar(target, name) {
  const initial = /^\p{L}/u.exec(name)?.[0];
  if (initial) setText(target, initial.toUpperCase());
  else setIcon(target, isBrowser(name) ? 'person' : 'phone');
  target.style.setProperty('--hue', String([...name].reduce((hash, c) => (hash * 31 + c.charCodeAt(0)) % 359, 0)));
}
