// Dates, spans of time, numbers and money, as who looks writes them.

import './i18n.js'; // settles the language before the formats are made
import { locale, translateMark } from './language.js';

const format = options => { const f = new Intl.DateTimeFormat(locale(), options); return at => f.format(new Date(at)); };
const clock = format({ timeStyle: 'short' });
const thisYear = format({ month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' });
const anyYear = format({ dateStyle: 'medium', timeStyle: 'short' });

/** day is the date of an instant, such as 3 March 2026. */
export const day = format({ dateStyle: 'long' });

/** shortDay is a date within a plot. */
export const shortDay = format({ month: 'short', day: 'numeric' });

/** when is an instant: the time if it is today, with the date otherwise. */
export function when(text) {
  const at = new Date(text), now = new Date();
  if (at.toDateString() === now.toDateString()) return clock(at);
  return (at.getFullYear() === now.getFullYear() ? thisYear : anyYear)(at);
}

/** span is a length of time: 45 s, 12 min, 1 h 5 min. */
export function span(seconds) {
  const s = Math.max(0, Math.round(seconds)), minutes = Math.floor(s / 60), hours = Math.floor(minutes / 60);
  if (minutes === 0) return `${s} s`;
  return hours === 0 ? `${minutes} min` : `${number(hours)} h` + (minutes % 60 ? ` ${minutes % 60} min` : '');
}

/** since is how long something has lasted. */
export const since = (from, to) => span(((to ? new Date(to) : Date.now()) - new Date(from)) / 1000);

export const number = n => new Intl.NumberFormat(locale()).format(n);

/** money writes an amount with the currency's usual digits. */
export const money = (amount, currency) => new Intl.NumberFormat(locale(), { style: 'currency', currency, signDisplay: 'negative' }).format(amount);

/** exact writes a rate or a single charge with all its digits: Intl reads decimal text without rounding it. */
export const exact = (amount, currency) => new Intl.NumberFormat(locale(), { style: 'currency', currency, maximumFractionDigits: 6 }).format(amount);

/** count is a number with its noun: 1 room, 2 rooms. It is English, for the operator's pages. */
export const count = (n, one, many = one + 's') => `${number(n)} ${n === 1 ? one : many}`;

/** telephone writes a caller's number or name. */
export const telephone = text => /^[1-9]\d{7,14}$/.test(text) ? '+' + text : translateMark(text);

const appointment = format({ weekday: 'short', month: 'short', day: 'numeric', hour: 'numeric', minute: '2-digit' });
const hour = format({ timeStyle: 'short' });

/** between tells when something planned is: Mon, Mar 2, 10:00 AM to 11:00 AM. */
export const between = ({ start, end }) => `${appointment(start)} – ${(new Date(end) - new Date(start) < 864e5 ? hour : appointment)(end)}`;
