// How much there was to do in the last hours: areas upon one another, one for each site.

import { h, s } from '../dom.js';
import { number } from '../words.js';

const width = 480, height = 90; // units, stretched to the room that there is

/** ceiling is a round number that all values fit below. */
export function ceiling(most) {
  const unit = 10 ** Math.floor(Math.log10(Math.max(most, 1)));
  return [1, 2, 5, 10].map(n => n * unit).find(n => n >= most && n >= 4) ?? 10 * unit;
}

/** thin leaves so many values, each the most of those that it stands for. */
function thin(list, most) {
  const each = Math.ceil(list.length / most);
  return Array.from({ length: Math.ceil(list.length / each) }, (_, i) => Math.max(...list.slice(i * each, (i + 1) * each)));
}

/** lately leaves out the time before there was anything, but for an hour. */
export function lately(history) {
  const all = history.sites.flatMap(s => [s.calls, s.participants, s.audio]), length = all[0]?.length ?? 0;
  const first = Math.max(0, Math.min(length - 60, ...all.map(l => l.findIndex(v => v > 0)).map(i => i < 0 ? length : i)));
  const cut = s => Object.fromEntries(Object.entries(s).map(([name, v]) => [name, Array.isArray(v) ? v.slice(first) : v]));
  return { silent: history.silent, from: new Date(new Date(history.from).getTime() + first * 60_000), sites: history.sites.map(cut) };
}

/** plot has a title with the number of now, and an area for each [name, values]. Those upon one another are added up, unless apart. */
export function plot(title, series, from, { apart, unit = '' } = {}) {
  const lists = series.map(([, values]) => thin(values, 160));
  const points = lists[0]?.length ?? 0;
  const sums = Array.from({ length: points }, (_, i) => lists.map(l => l[i]).reduce((a, b) => apart ? Math.max(a, b) : a + b, 0));
  const top = unit === ' %' ? 100 : ceiling(Math.max(...sums, 0));
  const x = i => (i * width / Math.max(1, points - 1)).toFixed(1), y = v => (height - v * height / top).toFixed(1);
  const below = new Array(points).fill(0);
  const areas = lists.map((list, n) => {
    const floor = apart ? new Array(points).fill(0) : [...below];
    list.forEach((v, i) => { below[i] += v; });
    const upper = list.map((v, i) => `${x(i)} ${y(floor[i] + v)}`), lower = floor.map((v, i) => `${x(i)} ${y(v)}`).reverse();
    return [s('path', { class: `area s${n % 6}`, d: `M${upper.join('L')}L${lower.join('L')}Z` }), s('path', { class: `edge s${n % 6}`, d: `M${upper.join('L')}` })];
  });
  const now = sums.at(-1) ?? 0, clock = at => new Date(at).toLocaleTimeString(undefined, { hour: 'numeric', minute: '2-digit' });
  const start = new Date(from).getTime(), end = start + (series[0]?.[1].length ?? 0) * 60_000;
  return h('figure', { class: 'graph', key: title },
    h('figcaption', null, title, h('strong', null, number(now) + unit)),
    h('div', null, h('span', { class: 'most' }, number(top) + unit),
      top % 2 === 0 && h('span', { class: 'most half' }, number(top / 2) + unit),
      s('svg', { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: 'none', role: 'img', 'aria-label': `${title}: ${number(now)}${unit} now, ${number(Math.max(...sums, 0))}${unit} at most` }, areas)),
    h('div', { class: 'times', 'aria-hidden': 'true' }, [0, .5].map(part => h('span', null, clock(start + part * (end - start)))), h('span', null, 'now')));
}

/** legend names the colours, if there are several. */
export const legend = names => names.length > 1 && h('ul', { class: 'legend' }, names.map((name, n) => h('li', { class: `s${n % 6}` }, name)));
