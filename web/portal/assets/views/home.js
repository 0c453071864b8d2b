import { get, all, me, path } from '../api.js';
import { h, source } from '../dom.js';
import { head, panel, link, copy } from '../parts.js';
import { between, money, span } from '../words.js';
import { live } from './live.js';
import { joinButton } from './rooms/join.js';

const shown = 6;     // conferences of which the page tells who is in
const most = 8;      // rooms that it has
const slow = 30000;  // ms after which it asks again for what changes slowly

let kept, of, at = 0; // what changes slowly, whose it is, and since when it is known

async function standing() {
  if (of !== me || Date.now() - at > slow) {
    const now = new Date(), [from, to] = [0, 1].map(later => new Date(now.getFullYear(), now.getMonth() + later, 1).toISOString());
    [kept, of, at] = [await Promise.all([all('/rooms', 500), all('/accounts', 50),
      get(`/usage?from=${from}&to=${to}`).then(u => u.totals)]), me, Date.now()];
  }
  return kept;
}

// The page is first shown without who is in, which takes another question, and at once again with it.
let first = true;
export const every = () => first ? 1 : 2000;

export async function load() {
  first = of !== me;
  const running = get('/conferences?newest=true').then(async ({ items, fromNodes }) => ({ from: fromNodes, more: items.length - shown,
    states: first ? items.slice(0, shown) : await Promise.all(items.slice(0, shown).map(c => get(path('conferences', c.id)))) }));
  const [now, [rooms, accounts, usage]] = await Promise.all([running, standing()]);
  return { ...now, rooms, accounts, usage };
}

export function draw({ states, more, from, rooms, accounts, usage }) {
  const next = rooms.filter(r => r.schedule?.next[0]).map(r => ({ ...r.schedule.next[0], room: r })).sort((a, b) => a.start < b.start ? -1 : 1).slice(0, 5);
  return [
    head(me.kind === 'person' ? `Hello, ${me.name}` : 'Home', me.role !== 'readonly' && link('/rooms/new', 'New room', { class: 'button main' })),
    source(from),
    h('section', { key: 'now' }, h('h2', null, 'On now'),
      states.length ? h('div', { class: 'cards' }, states.map(live)) : h('p', { class: 'empty' }, 'Nobody is in a conference. As soon as somebody calls, you see it here.'),
      more > 0 && h('p', null, link('/conferences', `${more} more`))),
    h('div', { class: 'columns' },
      h('div', null, panel('Your rooms',
        h('ul', { class: 'rows rooms' }, rooms.slice(0, most).map(r => h('li', { key: r.id }, link(path('rooms', r.id), r.name),
          r.guestCode && h('span', { class: 'code' }, h('span', { class: 'soft' }, 'Code'), h('b', null, r.guestCode), copy(r.guestCode, `the code for guests of ${r.name}`)),
          joinButton(r)))),
        rooms.length === 0 && h('p', { class: 'soft' }, 'You have no rooms yet. Create one, and send its access code to the participants.'),
        rooms.length > most && link('/rooms', 'All rooms'))),
      h('div', null,
        next.length > 0 && panel('Next', h('ul', { class: 'rows' }, next.map(o => h('li', { key: o.start + o.room.id }, link(path('rooms', o.room.id), o.room.name), h('small', null, between(o)))))),
        accounts.map(a => panel(accounts.length > 1 ? `Balance of ${a.name}` : 'Balance', h('p', { class: 'figure' }, money(a.balance, a.currency)),
          accounts.length === 1 && h('p', { class: 'soft' }, spent(usage, a.currency), ' ',
            link('/usage', 'Usage'), ' · ', link('/statements', 'Statement')))))),
  ];
}

function spent(usage, currency) {
  const total = usage.find(u => u.currency === currency);
  return total ? `${money(total.amount, currency)} this month, for ${span(total.durationSeconds)} of calls.` : 'No calls this month.';
}
