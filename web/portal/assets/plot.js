// Bar charts with a scale, as SVG. Pointing at a bar shows its exact value.

import { h, s } from './dom.js';

const height = 160; // pixels; the width is that of the page, so positions across are per cent
const margin = 10;  // pixels above the scale's top, for its label

/** ticks are round numbers from zero to at least most, at most six of them. */
function ticks(most) {
  const unit = 10 ** Math.floor(Math.log10(most / 5));
  const step = [1, 2, 5, 10].map(n => n * unit).find(n => n * 5 >= most) ?? 10 * unit;
  return Array.from({ length: Math.ceil(most / step - 1e-9) + 1 }, (_, i) => i * step);
}

/** moneyScale labels a scale of amounts. */
export const moneyScale = currency => new Intl.NumberFormat(undefined,
  { style: 'currency', currency, maximumFractionDigits: 6, trailingZeroDisplay: 'stripIfInteger' }).format;

/** bars plots a list of {label, values, title}, with one value for each of the series' names. format labels the scale, which reaches
 * at least minTop. With markZero, a zero has a flat bar, and so differs from an unknown value, which is undefined. */
export function bars(names, list, format, { minTop = 0, maxLabels = 8, markZero = false } = {}) {
  const scale = ticks(Math.max(minTop, ...list.flatMap(d => d.values).map(v => v ?? 0)) || 1);
  const top = scale.at(-1), labels = scale.map(v => format(v));
  const every = Math.ceil(list.length / maxLabels), wide = 100 / list.length, barWidth = .76 * wide / names.length;
  const y = value => margin + Math.round(height - value / top * height), bottom = y(0);
  const gutter = 8 * Math.max(...labels.map(l => l.length)) + 14;
  const highest = list.reduce((a, b) => b.values[0] > (a.values[0] ?? -1) ? b : a);
  return h('figure', { class: 'plot' },
    s('svg', { class: 'scale', width: gutter, height: bottom + 24, 'aria-hidden': 'true' },
      scale.map((v, i) => s('text', { x: gutter - 8, y: y(v) + 4 }, labels[i]))),
    s('svg', { height: bottom + 24, role: 'img', 'aria-label': `${names.join(', ')}. Highest: ${highest.title}` },
      scale.map(v => s('line', { x2: '100%', y1: y(v) + .5, y2: y(v) + .5 })),
      list.map((d, i) => s('g', null, s('title', null, d.title),
        s('rect', { class: 'space', x: `${i * wide}%`, y: margin, width: `${wide}%`, height }),
        d.values.map((value, n) => {
          const tall = Math.max(2, bottom - y(value)), x = `${(i + .12) * wide + n * barWidth}%`;
          return (value > 0 || markZero && value === 0) &&
            s('rect', { class: `bar s${2 * n}`, x, y: bottom - tall, width: `${barWidth}%`, height: tall, rx: 2 });
        }),
        i % every === 0 && s('text', { x: `${(i + .5) * wide}%`, y: bottom + 20 }, d.label)))),
    h('figcaption', null, h('ul', { class: 'legend' }, names.map((name, n) => h('li', { class: `s${2 * n}` }, name)))));
}
