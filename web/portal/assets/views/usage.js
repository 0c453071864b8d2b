import { get, me, path } from '../api.js';
import { h, table, word } from '../dom.js';
import { t } from '../i18n.js';
import { tick } from '../forms.js';
import { locale } from '../language.js';
import { query } from '../listing.js';
import { head, panel, facts, link } from '../parts.js';
import { bars, moneyScale } from '../plot.js';
import { money, number, span } from '../words.js';
import { address, exportButtons, localZone, monthChooser, monthName, tabs } from './billing/period.js';

// The address is #/usage/2026-03 for a month, and #/usage for the one that goes on. #/usage/of/ID shows one customer to an operator.

export const every = 30000;

const topRooms = 50, mostAccounts = 24;

/** span of a month by the reader's clock; its days are made of numbers, so that no summer time moves them. */
function month(text) {
  const [year, m] = text.split('-').map(Number);
  return { from: new Date(year, m - 1, 1), to: new Date(year, m, 1), text };
}

export async function load(...rest) {
  const at = address(rest, localZone), m = month(at.month), { customer } = at;
  const filter = { from: m.from.toISOString(), to: m.to.toISOString(), customer };
  const [accounts, days, rooms, owner] = await Promise.all([
    customer || me.role !== 'operator' ? get('/accounts' + query({ customer, limit: mostAccounts })) : { items: [] },
    get('/usage' + query({ ...filter, zone: localZone })), get('/usage' + query({ ...filter, by: 'room', top: topRooms })),
    customer && get(path('customers', customer))]);
  return { at, m, filter, accounts: accounts.items, days: days.items, totals: days.totals, rooms: rooms.items, name: owner?.name };
}

export function draw({ at, m, filter, accounts, days, totals, rooms, name }) {
  const figure = text => h('b', { class: 'figure' }, text);
  return [
    head(name ? `Usage of ${name}` : t('Usage'), monthChooser('usage', at)),
    tabs('usage', at),
    accounts.length > 0 && h('div', { class: 'cards', key: 'accounts' }, accounts.map(balance)),
    panel(monthName(at.month), totals.length === 0 ? h('p', { class: 'empty' }, t('No usage this month.')) : [
      totals.map(sum => [
        facts([[t('Charged'), figure(money(sum.amount, sum.currency))], [t('Time|duration'), figure(span(sum.durationSeconds))],
          [t('Calls'), figure(number(sum.stays))], ...sum.videoSeconds > 0 ? [[t('Video'), figure(span(sum.videoSeconds))]] : []]),
        plot(m, sum.currency, days.filter(d => d.currency === sum.currency))]),
      h('div', { class: 'actions' }, exports(filter, t('Usage {month}', { month: m.text })))]),
    rooms.length > 0 && panel(t('By room'), table(rooms.length === topRooms
      ? t('The {number} rooms with the highest charges', { number: topRooms }) : '', [
      [t('Room'), u => u.roomId ? link(path('conferences', 'past', u.roomId), u.roomName) : t('Calls without a room')],
      [t('Calls'), u => number(u.stays), 'number'],
      [t('Time|duration'), u => span(u.durationSeconds), 'number'],
      ...rooms.some(u => u.videoSeconds > 0) ? [[t('Video'), u => span(u.videoSeconds ?? 0), 'number']] : [],
      [t('Charged'), u => money(u.amount, u.currency), 'number'],
    ], rooms.map(u => ({ id: u.roomId + u.currency, ...u })), ''),
    rooms.some(u => !u.roomId) && h('p', { class: 'soft' },
      t('A phone call counts again each time it is passed on, as from a menu to a queue. The call log counts it once.'))),
  ];
}

/** The export's optional columns, as parameters of the API. */
const extras = { withUser: '', withCost: '' };

function exports(filter, name) {
  const option = (key, title) =>
    tick(title, key, Boolean(extras[key]), { onchange: e => { extras[key] = e.target.checked ? 'true' : ''; } });
  return [exportButtons('/xdrs/export', () => ({ ...filter, ...extras, ...me.role !== 'operator' && { withCost: '' } }), name),
    option('withUser', t('With SIP users')), me.role === 'operator' && option('withCost', 'With carriers and costs')];
}

const balance = a => h('section', { class: 'card', key: a.id },
  h('span', { class: 'title' }, h('strong', null, a.name), a.blocked ? word(t('blocked'), 'bad') : Number(a.funds) <= 0 ? word(t('used up'), 'bad') : a.lowBalance && Number(a.balance) < Number(a.lowBalance) ? word(t('low'), 'warn') : ''),
  h('b', { class: 'figure' }, money(a.balance, a.currency)),
  h('span', { class: 'soft' }, Number(a.funds) === Number(a.balance) ? t('Balance') : t('Balance; {amount} can be used', { amount: money(a.funds, a.currency) })));

/** plot has a bar for each day: what it cost or, where all is free, how long people talked. */
function plot(m, currency, days) {
  const of = new Map(days.map(d => [d.day, d]));
  const paid = days.some(d => Number(d.amount) > 0), list = [];
  for (let d = 1; new Date(m.from.getFullYear(), m.from.getMonth(), d) < m.to; d++) {
    const at = new Date(m.from.getFullYear(), m.from.getMonth(), d), u = of.get(`${m.text}-${String(d).padStart(2, '0')}`);
    const name = at.toLocaleDateString(locale(), { month: 'long', day: 'numeric' });
    list.push({ label: d, values: [u ? paid ? Number(u.amount) : u.durationSeconds / 60 : 0],
      title: u ? `${name}: ${money(u.amount, currency)}, ${t('{count} calls', { count: u.stays })}, ${span(u.durationSeconds)}`
        : t('{day}: nothing', { day: name }) });
  }
  const title = paid ? t('Charges by day ({zone})', { zone: localZone }) : t('Minutes by day ({zone})', { zone: localZone });
  return bars([title], list, paid ? moneyScale(currency) : number);
}
