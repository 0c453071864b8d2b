// The geometry of the tiles, in CSS pixels.

/** @typedef {{left: number, top: number, width: number, height: number}} Box */

const gap = 8;
const widest = 16 / 9;
const narrowest = 3 / 4; // a camera's picture is cropped to its tile

/**
 * capacity returns how many tiles fit, including a large one.
 * @param {Box} area
 * @param {boolean} withLarge
 */
export function capacity({ width, height }, withLarge) {
  const small = Math.min(width, height) < 420;
  if (withLarge) return small ? 4 : 6;
  return small ? 6 : 12;
}

/**
 * grid centres equal tiles, in the number of columns that shows the largest 4:3 pictures.
 * @param {Box} area
 * @param {number} count
 * @returns {Box[]}
 */
export function grid(area, count) {
  const options = Array.from({ length: count }, (_, i) => {
    const columns = i + 1, rows = Math.ceil(count / columns);
    const width = (area.width + gap) / columns - gap, height = (area.height + gap) / rows - gap;
    const score = Math.min(width, height * 4 / 3);
    return { columns, rows, score, width: Math.min(width, height * widest), height: Math.min(height, width / narrowest) };
  }).sort((a, b) => b.score - a.score);
  return Array.from({ length: count }, (_, i) => {
    const { columns, rows, width, height } = options[0];
    const row = Math.floor(i / columns), inRow = Math.min(columns, count - row * columns);
    return {
      left: area.left + (area.width + gap) / 2 + (i % columns - inRow / 2) * (width + gap),
      top: area.top + (area.height + gap) / 2 + (row - rows / 2) * (height + gap),
      width, height,
    };
  });
}

/**
 * filmstrip returns one large box, followed by small ones beside or below it.
 * @param {Box} area
 * @param {number} count of all boxes
 * @returns {Box[]}
 */
export function filmstrip(area, count) {
  const small = count - 1;
  if (!small) return [area];
  if (area.width > area.height) {
    const width = Math.max(area.width / 6, 140), height = Math.min(area.height, small * (width / 1.6 + gap) - gap);
    const strip = { left: area.left + area.width - width, top: area.top + (area.height - height) / 2, width, height };
    return [{ ...area, width: area.width - width - gap }, ...grid(strip, small)];
  }
  const height = area.height / 6;
  return [{ ...area, height: area.height - height - gap }, ...grid({ ...area, top: area.top + area.height - height, height }, small)];
}
