// Texts that several parts of the page need.

export const unreachable = 'The phone service cannot be reached. Check your connection, and try again.';

/** @param {number} seconds */
export const minutes = seconds => `${Math.floor(seconds / 60)}:${String(Math.floor(seconds % 60)).padStart(2, '0')}`;
