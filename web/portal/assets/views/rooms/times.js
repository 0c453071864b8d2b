// What the forms offer for a room's schedule.

/** @type {[rule: string, text: string][]} */
export const repeats = [['', 'Once'], ['FREQ=DAILY', 'Every day'], ['FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR', 'Monday to Friday'],
  ['FREQ=WEEKLY', 'Every week'], ['FREQ=WEEKLY;INTERVAL=2', 'Every two weeks'], ['FREQ=MONTHLY', 'Every month'],
  ['FREQ=YEARLY', 'Every year']];

/** tomorrow is the default start, for a datetime-local input. */
export function tomorrow() {
  const d = new Date(Date.now() + 864e5), two = (/** @type {number} */ n) => String(n).padStart(2, '0');
  return `${d.getFullYear()}-${two(d.getMonth() + 1)}-${two(d.getDate())}T10:00`;
}
