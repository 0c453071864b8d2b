// The sites of the cluster and the links between them, as the nodes see one another. Where a site stands on it means
// nothing.

import { h, s } from '../dom.js';
import { path } from '../api.js';
import { count } from '../words.js';

const wide = 148, high = 58; // of a site

/** links are the pairs of sites, with what the nodes of either say of the other: the worst counts. */
export function links(sites) {
  const list = [];
  const rank = { up: 0, unknown: 1, returning: 2, suspect: 3, down: 4 };
  sites.forEach((a, i) => sites.slice(i + 1).forEach(b => {
    const views = [...a.views.filter(v => v.from.site === b.site), ...b.views.filter(v => v.from.site === a.site)];
    const worst = views.reduce((w, v) => rank[v.verdict] > rank[w?.verdict] || !w ? v : w, undefined);
    const times = views.flatMap(v => v.probes ?? []).map(p => p.roundTripMs).filter(Boolean).sort((x, y) => x - y);
    list.push({ a, b, verdict: worst?.verdict ?? 'unknown', why: worst?.why, ms: times[Math.floor(times.length / 2)] });
  }));
  return list;
}

const words = { up: 'up', unknown: 'not known yet', suspect: 'suspect', returning: 'recovering', down: 'cut' };

/** lag writes a time between sites. */
const lag = ms => ms === undefined ? '' : ms < 10 ? `${ms.toFixed(1)} ms` : `${Math.round(ms)} ms`;

const people = site => site.members.reduce((n, m) => n + (m.alive ? m.participants : 0), 0);

function state(site) {
  if (site.members.length && site.members.every(m => !m.alive)) return 'down';
  if (site.drain) return 'drains';
  return site.members.some(m => !m.alive || m.problem) ? 'suspect' : 'up';
}

export function map(sites) {
  const room = Math.min(760, (document.getElementById('main')?.clientWidth ?? 700) - 44);
  const n = sites.length, flat = n === 2 && room > 420;
  const height = n === 1 || flat ? high + 8 : Math.max(180, Math.ceil(n / 2) * 84);
  // Round a circle, which is stretched to the room that there is.
  const turn = flat ? Math.PI : -Math.PI / 2, round = sites.map((_, i) => turn + 2 * Math.PI * i / n);
  const stretch = (list, from, to) => {
    const low = Math.min(...list), all = Math.max(...list) - low;
    return list.map(v => all < .01 ? (from + to) / 2 : from + (v - low) / all * (to - from));
  };
  const xs = stretch(round.map(Math.cos), wide / 2 + 2, room - wide / 2 - 2), ys = stretch(round.map(Math.sin), high / 2 + 2, height - high / 2 - 2);
  const places = xs.map((x, i) => [x, ys[i]]);
  const all = links(sites);
  return [
    s('svg', { class: 'map', width: room, height, viewBox: `0 0 ${room} ${height}`, role: 'group', 'aria-label': 'Sites and links' },
      all.map(l => {
        const [ax, ay] = places[sites.indexOf(l.a)], [bx, by] = places[sites.indexOf(l.b)];
        const label = l.verdict === 'up' ? lag(l.ms) : words[l.verdict];
        return s('g', { class: 'link ' + l.verdict }, s('title', null, `${l.a.site} and ${l.b.site}: ${words[l.verdict]}${l.why ? ', ' + l.why : ''}`),
          s('path', { d: `M${ax} ${ay}L${bx} ${by}` }),
          n <= 6 && label && (Math.abs(ax - bx) > wide + 60 || Math.abs(ay - by) > high + 20) && s('text', { x: (ax + bx) / 2, y: (ay + by) / 2 + 4 }, label));
      }),
      sites.map((site, i) => {
        const [x, y] = places[i].map(Math.round), left = x - wide / 2, top = y - high / 2;
        return s('a', { href: '#' + path('cluster', site.site), class: 'site ' + state(site) },
          s('rect', { x: left, y: top, width: wide, height: high, rx: 12 }),
          s('circle', { cx: left + 18, cy: top + 21, r: 5 }),
          s('text', { x: left + 31, y: top + 26, class: 'name' }, site.site.length > 13 ? site.site.slice(0, 12) + '…' : site.site),
          s('text', { x: left + 14, y: top + 46 }, site.drain ? 'draining, ' : '', count(people(site), 'person', 'people')));
      })),
    n > 1 && h('ul', { class: 'hidden' }, all.map(l => h('li', null, `${l.a.site} and ${l.b.site}: ${words[l.verdict]} ${lag(l.ms)}`))),
  ];
}
