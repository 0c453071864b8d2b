import { get, all, me, path } from '../api.js';
import { h, source } from '../dom.js';
import { t } from '../i18n.js';
import { head, panel, link, copy } from '../parts.js';
import { between, money, span } from '../words.js';
import { keptFor } from './calllog/kept.js';
import { live } from './live.js';
import { joinButton } from './rooms/join.js';
import { softphoneLink } from './self/user.js';

const shown = 6;     // conferences of which the page tells who is in
const most = 8;      // rooms that it has
const kept = keptFor(30_000);

const standing = () => kept('', () => {
  const now = new Date(), [from, to] = [0, 1].map(later => new Date(now.getFullYear(), now.getMonth() + later, 1).toISOString());
  return Promise.all([all('/rooms', 500), all('/accounts', 50), get(`/usage?from=${from}&to=${to}`).then(u => u.totals)]);
});

// The page is first shown without who is in, which takes another question, and at once again with it.
let first = true, of;
export const every = () => first ? 1 : 2000;

/** loadPhones delays the first draw only briefly, because a slow link takes long for its modules. */
function loadPhones() {
  const loading = import('./home/index.js').then(module => module.load(), () => undefined); // the rest works without it
  return first ? Promise.race([loading, new Promise(done => setTimeout(done, 300))]) : loading;
}

export async function load() {
  first = of !== me;
  const running = get('/conferences?newest=true&withoutCalls=true').then(async ({ items, fromNodes }) => ({
    from: fromNodes, more: items.length - shown,
    states: first ? items.slice(0, shown) : await Promise.all(items.slice(0, shown).map(c => get(path('conferences', c.id)))) }));
  const [now, [rooms, accounts, usage], phones] = await Promise.all([running, standing(), loadPhones()]);
  of = me;
  return { ...now, rooms, accounts, usage, phones };
}

export function draw({ states, more, from, rooms, accounts, usage, phones }) {
  const { tiles, steps } = phones?.() ?? {}, onlyMeets = !tiles && rooms.length > 0;
  const next = rooms.filter(r => r.schedule?.next[0]).map(r => ({ ...r.schedule.next[0], room: r })).sort((a, b) => a.start < b.start ? -1 : 1).slice(0, 5);
  return [
    head(me.kind === 'person' ? t('Hello, {name}', { name: me.name }) : t('Home'), softphoneLink(),
      me.role !== 'readonly' && link('/rooms/new', t('New room'), { class: onlyMeets ? 'button main' : 'button' })),
    source(from),
    tiles,
    !onlyMeets && steps,
    rooms.length + states.length > 0 && h('section', { key: 'now' }, h('h2', null, t('On now')),
      states.length ? h('div', { class: 'cards' }, states.map(live)) : h('p', { class: 'empty' }, t('Nobody is in a conference. As soon as somebody calls, you see it here.')),
      more > 0 && h('p', null, link('/conferences', t('{number} more', { number: more })))),
    h('div', { class: 'columns' },
      h('div', null, panel(t('Your rooms'),
        h('ul', { class: 'rows rooms' }, rooms.slice(0, most).map(r => h('li', { key: r.id }, link(path('rooms', r.id), r.name),
          r.guestCode && h('span', { class: 'code' }, h('span', { class: 'soft' }, t('Code')), h('b', null, r.guestCode), copy(r.guestCode, t('Copy the code for guests of {name}', { name: r.name }))),
          joinButton(r)))),
        rooms.length === 0 && h('p', { class: 'soft' }, t('You have no rooms yet. Create one, and send its access code to the participants.')),
        rooms.length > most && link('/rooms', t('All rooms')))),
      h('div', null,
        next.length > 0 && panel(t('Next|meetings'), h('ul', { class: 'rows' }, next.map(o => h('li', { key: o.start + o.room.id }, link(path('rooms', o.room.id), o.room.name), h('small', null, between(o)))))),
        accounts.map(a => panel(accounts.length > 1 ? t('Balance of {name}', { name: a.name }) : t('Balance'), h('p', { class: 'figure' }, money(a.balance, a.currency)),
          accounts.length === 1 && h('p', { class: 'soft' }, spent(usage, a.currency), ' ',
            link('/usage', t('Usage')), ' · ', link('/statements', t('Statement'))))))),
    onlyMeets && steps,
  ];
}

function spent(usage, currency) {
  const total = usage.find(u => u.currency === currency);
  if (!total) return t('No calls this month.');
  return t('{amount} this month, for {time} of calls.', { amount: money(total.amount, currency), time: span(total.durationSeconds) });
}
