// The SIP messages of a call, as arrows between who has sent and got them.

import { h, s } from '../dom.js';
import { count } from '../words.js';

const clock = 58, row = 34, top = 46; // units: the times at the left, the height of a message, the names at the top

/** rung is how far two parties are from each other: as far as there is room for, but readable. */
function rung(parties) {
  const room = (document.getElementById('main')?.clientWidth ?? 800) - 60 - clock;
  return Math.max(118, Math.min(320, Math.floor((room - 130) / Math.max(1, parties - 1))));
}

const said = m => m.status ? `${m.status} ${m.reason ?? ''}` : m.method;
const short = (text, most) => text.length > most ? text.slice(0, most - 1) + '…' : text;

export function ladder({ parties = [], messages = [], omittedMessages }) {
  if (!messages.length) return h('p', { class: 'empty' }, 'No SIP messages of this call are stored yet.');
  const wide = rung(parties.length), left = clock + 50, x = i => left + i * wide;
  const width = x(parties.length - 1) + 80, height = top + messages.length * row + 10, began = new Date(messages[0].at);
  const after = m => ((new Date(m.at) - began) / 1000).toFixed(2);
  return [
    h('div', { class: 'scroll', tabindex: 0, role: 'group', 'aria-label': 'Diagram of the messages' }, s('svg', { class: 'ladder', width, height, viewBox: `0 0 ${width} ${height}`, 'aria-hidden': 'true' },
      parties.map((p, i) => [
        s('text', { x: x(i), y: 16, class: 'party' }, short(p.name, Math.floor(wide / 9))),
        s('text', { x: x(i), y: 33 }, short(p.address ?? '', Math.floor(wide / 7))),
        s('path', { class: 'line', d: `M${x(i)} ${top - 4}V${height}` }),
      ]),
      messages.map((m, i) => arrow(m, x(m.from), x(m.to), top + (i + .75) * row, after(m))))),
    h('ol', { class: 'hidden' }, messages.map(m => h('li', null, `${after(m)} s, ${parties[m.from].name} to ${parties[m.to].name}: ${said(m)}`))),
    omittedMessages && h('p', { class: 'soft' }, `${count(omittedMessages, 'message')} before the last ones are not kept.`),
  ];
}

function arrow(m, from, to, y, at) {
  const way = Math.sign(to - from), tip = to - 2 * way, most = Math.floor(Math.abs(to - from) / 7.5);
  const kind = m.status >= 400 ? 'failed' : m.status >= 200 ? 'done' : '';
  return s('g', { class: 'message ' + kind },
    s('title', null, `${said(m)}, CSeq ${m.cseq} ${m.method}`),
    s('text', { x: 0, y: y + 4, class: 'clock' }, at),
    s('path', { d: `M${from} ${y}H${tip}M${tip - 7 * way} ${y - 4}L${tip} ${y}L${tip - 7 * way} ${y + 4}` }),
    s('text', { x: (from + to) / 2, y: y - 6 }, short(said(m) + (m.media ? ` · ${m.media}` : '') + (m.copies ? ` ×${m.copies + 1}` : ''), most)));
}
