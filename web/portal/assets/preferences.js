// Choices that the browser remembers between visits. Its settings may forbid storage; they then last as long as the page.

const prefix = 'conclave.meeting.';
/** @type {Map<string, string>} */
const chosen = new Map();

/** @param {string} name */
export function preference(name) {
  try {
    return chosen.get(name) ?? localStorage.getItem(prefix + name) ?? '';
  } catch {
    return '';
  }
}

/**
 * @param {string} name
 * @param {string} value
 */
export function remember(name, value) {
  chosen.set(name, value);
  try {
    localStorage.setItem(prefix + name, value);
  } catch { /* storage is forbidden or full */ }
}
