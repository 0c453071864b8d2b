// Icons are drawn here, on a square of 24 units.

import { s } from './dom.js';

const lines = {
  home: 'M4 11l8-7 8 7v9h-5v-6H9v6H4z',
  room: 'M6 21V4h12v17M3.5 21h17M14.5 12.5v.01',
  conference: 'M4 10v4M8 6.5v11M12 9.5v5M16 4v16M20 10v4',
  transcript: 'M3 5h18v14H3zM6.5 12h3M12.5 12h5M6.5 15.5h7M16.5 15.5h1',
  recording: 'M12 3a3 3 0 0 0-3 3v5a3 3 0 0 0 6 0V6a3 3 0 0 0-3-3zM6 11a6 6 0 0 0 12 0M12 17v4',
  voicemail: 'M6.5 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM17.5 8a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM6.5 16h11',
  barred: 'M12 3.5a8.5 8.5 0 1 0 0 17 8.5 8.5 0 0 0 0-17M6 6l12 12',
  book: 'M5 3.5h14v17H5zM3 8h3M3 16h3M12 7.5a2 2 0 1 0 0 4 2 2 0 0 0 0-4M8.5 16.5a3.7 3.7 0 0 1 7 0',
  group: 'M9.5 3.5h5v5h-5zM3 15.5h5v5H3zM16 15.5h5v5h-5zM12 8.5V12M5.5 15.5V12h13v3.5',
  number: 'M10 4L8 20M16 4l-2 16M4.5 9h16M3.5 15h16',
  hours: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM12 7v5l3.5 2',
  keypad: 'M5 5h2M11 5h2M17 5h2M5 10h2M11 10h2M17 10h2M5 15h2M11 15h2M17 15h2M11 20h2',
  application: 'M8 7l-5 5 5 5M16 7l5 5-5 5M13.5 5l-3 14',
  switchboard: 'M4 13a8 8 0 0 1 16 0v4a4 4 0 0 1-4 4h-3M4 13h3v5H4zM17 13h3M17 13v5h3',
  usage: 'M5 20v-9M12 20V4M19 20v-6',
  people: 'M9 11a3.5 3.5 0 1 0 0-7 3.5 3.5 0 0 0 0 7zM3 20c0-3.3 2.7-6 6-6s6 2.7 6 6M16 4.4a3.5 3.5 0 0 1 0 6.2M17.5 14.4c2.1.8 3.5 3 3.5 5.6',
  settings: 'M4 7h8M18 7h2M4 17h2M12 17h8M15 4.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5zM9 14.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5z',
  cluster: 'M12 3.5a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5zM5.5 15a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5zM18.5 15a2.5 2.5 0 1 1 0 5 2.5 2.5 0 0 1 0-5zM10.7 8.2L7 15.3M13.3 8.2L17 15.3M8 17.5h8',
  call: 'M5 4h4l1.8 4.6-2.3 1.6a11.5 11.5 0 0 0 5.3 5.3l1.6-2.3L20 15v4a1.4 1.4 0 0 1-1.5 1.4A15.5 15.5 0 0 1 3.6 5.5 1.4 1.4 0 0 1 5 4z',
  incoming: 'M18 6L6 18M6 9v9h9',
  outgoing: 'M6 18L18 6M9 6h9v9',
  internal: 'M4 8h15M15 4l4 4-4 4M20 16H5M9 12l-4 4 4 4',
  carrier: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM3 12h18M12 3c3.6 4.5 3.6 13.5 0 18M12 3c-3.6 4.5-3.6 13.5 0 18',
  tariff: 'M4 4h7.5l9 9-7.5 7.5-9-9zM8.5 8.5v.01',
  capture: 'M4 3v18M20 3v18M4 8h13M14 5l3 3-3 3M20 16H7M10 13l-3 3 3 3',
  codec: 'M2.5 12c1.6-9 3.2-9 4.8 0s3.2 9 4.7 0 3.2-9 4.8 0 3.2 9 4.7 0',
  audit: 'M9 6h11M9 12h11M9 18h11M4.5 6v.01M4.5 12v.01M4.5 18v.01',
  customer: 'M4 21V6l8-3v18M12 9h8v12M2.5 21h19M8 9v.01M8 13v.01M8 17v.01M16 13v.01M16 17v.01',
  hourglass: 'M6 3h12M6 21h12M7 3v4l10 10v4M17 3v4L7 17v4',
  alarm: 'M12 4l9 16H3zM12 10v4.5M12 17.2v.01',
  brand: 'M12 3.5c3.5 4 6 7 6 10.5a6 6 0 0 1-12 0c0-3.5 2.5-6.5 6-10.5zM9 14.5a3 3 0 0 0 2.5 2.5',
  fine: 'M12 3a9 9 0 1 0 0 18 9 9 0 0 0 0-18zM8 12.3l2.8 2.7L16 9.5',
  prompt: 'M4 5h16v11H9l-5 4zM8 9.5h8M8 12.5h5',
  more: 'M5 12v.01M12 12v.01M19 12v.01',
  webhook: 'M4 12h11M11 7l5 5-5 5M20 4v16',
  token: 'M8 11a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM11.2 12.3L20 3.5M16.5 7l3 3M14 9.5l2 2',
  copy: 'M9 9h11v11H9zM15 9V4H4v11h5',
  muted: 'M9 9v2a3 3 0 0 0 5 2.2M15 10V6a3 3 0 0 0-5.8-1M6 11a6 6 0 0 0 9.6 4.8M18 11c0 1-.2 1.9-.6 2.7M12 17v4M4 3l16 18',
  lock: 'M6 11h12v10H6zM8.5 11V7.5a3.5 3.5 0 0 1 7 0V11',
  hand: 'M7 12V6.5a1.5 1.5 0 0 1 3 0V11 4.5a1.5 1.5 0 0 1 3 0V11 5.5a1.5 1.5 0 0 1 3 0V12 8.5a1.5 1.5 0 0 1 3 0V14c0 4-2.5 7-6.5 7S7 18.500 4 14.500a1.600 1.600 0 0 1 3-1',
};

/** icon is a picture beside a word that says the same. */
export const icon = name => s('svg', { class: 'icon', viewBox: '0 0 24 24', 'aria-hidden': 'true' }, s('path', { d: lines[name] }));
