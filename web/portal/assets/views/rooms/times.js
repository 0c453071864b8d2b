// What the forms offer for a room's schedule.

import { t } from '../../i18n.js';

/** @type {[rule: string, text: string][]} */
export const repeats = [['', t('Once')], ['FREQ=DAILY', t('Every day')], ['FREQ=WEEKLY;BYDAY=MO,TU,WE,TH,FR', t('Monday to Friday')],
  ['FREQ=WEEKLY', t('Every week')], ['FREQ=WEEKLY;INTERVAL=2', t('Every two weeks')], ['FREQ=MONTHLY', t('Every month')],
  ['FREQ=YEARLY', t('Every year')]];

/** tomorrow is the default start, for a datetime-local input. */
export function tomorrow() {
  const d = new Date(Date.now() + 864e5), two = (/** @type {number} */ n) => String(n).padStart(2, '0');
  return `${d.getFullYear()}-${two(d.getMonth() + 1)}-${two(d.getDate())}T10:00`;
}
