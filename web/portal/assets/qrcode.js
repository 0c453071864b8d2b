import { s } from './dom.js';

/**
 * qrCode draws a QR code, with the white edge that cameras need.
 * @param {string[]} rows as the API returns them
 * @param {string} label
 */
export function qrCode(rows, label) {
  const size = rows.length + 8;
  const black = rows.flatMap((row, y) => [...row].map((c, x) => c === '1' ? `M${x + 4} ${y + 4}h1v1h-1z` : '')).join('');
  return s('svg', { viewBox: `0 0 ${size} ${size}`, width: 220, height: 220, role: 'img', 'aria-label': label },
    s('path', { d: `M0 0h${size}v${size}h-${size}z`, fill: '#fff' }),
    s('path', { d: black, fill: '#000', 'shape-rendering': 'crispEdges' }));
}
