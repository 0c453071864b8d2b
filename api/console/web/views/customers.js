// What operators give to customers: accounts, access numbers, SIP users and tariffs. The address is #/customers/accounts,
// and #/customers/accounts/of/NAME for one by its name.

import { get, all, post, put, edit, remove, path } from '../api.js';
import { h, button, table, word } from '../dom.js';
import { head, link, finder } from '../parts.js';
import { field, choice, tick } from '../forms.js';
import { dialog, ask, toast } from '../dialogs.js';
import { day, money, telephone } from '../words.js';
import { callingColumns, callingFields, callingSettings, userPath } from './users.js';
import { forwardingButtons } from './forwarding.js';

export const every = 0;

const most = 500; // that are listed

const named = (label, name, value, list, attributes) => choice(label, name, value, list.map(one => [one.id, one.name]), attributes);
const amount = (label, name, value, says) => field(label, name, value, { inputmode: 'decimal', pattern: '-?[0-9]+([.][0-9]{1,6})?', title: 'An amount such as 10.50', says });

/** kinds are the lists. Each has what else its forms need, columns, fields for a new one (without it) and an old one, and
 * what becomes of them. What keep gets are the fields that have something in them, and those that were emptied. */
const kinds = {
  customers: {
    title: 'Customers', one: 'customer', columns: [['Name', c => c.name], ['Since', c => day(c.createdAt)]],
    fields: c => [field('Name', 'name', c?.name, { required: true, maxlength: 255 })],
    add: given => post('/customers', given), more: c => link(path('office', c.id), 'Office settings', { class: 'button' }), restored: true,
  },
  accounts: {
    title: 'Accounts', one: 'account', needs: ['customers', 'tariffs'],
    columns: [['Name', a => a.name], ['Customer', a => a.customerName], ['Tariff', a => a.tariffName], ['Balance', a => [money(a.balance, a.currency), a.blocked && word(' blocked', 'bad')], 'number']],
    fields: (a, { customers, tariffs }) => [field('Name', 'name', a?.name, { required: true, maxlength: 255 }), !a && named('Customer', 'customerId', '', customers), named('Tariff', 'tariffId', a?.tariffId, tariffs),
      !a && amount('Opening balance', 'openingBalance', ''), amount('Credit limit', 'creditLimit', a?.creditLimit, 'How far below zero the balance may go.'),
      field('Concurrent participants', 'maxParticipants', a?.maxParticipants || '', { type: 'number', min: 0, says: 'Empty: no limit.' }), a && tick('Blocked: no call is charged to it', 'blocked', a.blocked)],
    whole: ['maxParticipants'], add: given => post('/accounts', given), more: a => button('Top up', () => topUp(a)), restored: true,
  },
  numbers: {
    title: 'Access numbers', one: 'number', needs: ['customers'], name: n => telephone(n.number),
    columns: [['Number', n => telephone(n.number)], ['Leads to', n => n.roomName ?? { conference: 'rooms of code space ' + n.codeSpace, forward: 'a telephone', callback: 'a callback', program: 'an application' }[n.application]], ['Only for', n => n.customerName], ['Language', n => n.languages?.join(', ') || n.language]],
    fields: (n, { customers }) => [field('Number', 'number', n && telephone(n.number), { required: true, type: 'tel', says: 'With the country code.' }),
      field('Code space', 'codeSpace', n?.codeSpace, { says: 'Numbers with the same code space reach the same rooms. Empty: the number itself.' }),
      named('Only for rooms of', 'customerId', n?.customerId ?? '', [{ id: '', name: 'all customers' }, ...customers]), field('Language', 'language', n?.language ?? 'en', { says: 'Such as en or de.' })],
    add: given => post('/numbers', given),
  },
  'sip-users': {
    title: 'SIP users', one: 'SIP user', needs: ['accounts'], name: u => u.username, at: userPath, settings: callingSettings,
    columns: [['Name', u => u.username], ['Account', u => u.accountName], ...callingColumns],
    fields: (u, { accounts }) => [!u && field('Name', 'username', '', { required: true }), named('Account', 'account', u?.accountId, accounts),
      field('Password', 'password', '', { type: 'password', autocomplete: 'new-password', minlength: 8, required: !u, says: u && 'Empty: unchanged.' }), ...callingFields(u)],
    add: ({ username, ...given }) => put(path('sip-users', username), given), more: forwardingButtons,
  },
  tariffs: {
    title: 'Tariffs', one: 'tariff', columns: [['Name', t => t.name], ['Currency', t => t.currency], ['Waiting guests', t => t.waiting === 'free' ? 'pay nothing' : 'pay']],
    fields: t => [field('Name', 'name', t?.name, { required: true, maxlength: 255 }), !t && field('Currency', 'currency', '', { required: true, pattern: '[A-Z]{3}', title: 'Three letters, such as EUR', placeholder: 'EUR' })],
    add: given => post('/tariffs', given), restored: true,
  },
};

const lists = { accounts: '/accounts', customers: '/customers', tariffs: '/tariffs' };

export async function load(kind = 'customers', _, name) {
  const k = kinds[kind], found = name ? get(path(kind, name)).then(one => [one], e => { if (e.status !== 404) throw e; return []; }) : all('/' + kind, most);
  const [items, ...rest] = await Promise.all([found, ...(k.needs ?? []).map(other => all(lists[other], most))]);
  return { items: items.map(one => ({ id: one.username, ...one })), ...Object.fromEntries((k.needs ?? []).map((other, i) => [other, rest[i]])) };
}

const called = (k, one) => k.name?.(one) ?? one.name;

export function draw(data, kind = 'customers', _, name) {
  const k = kinds[kind], { items } = data;
  return [
    head(k.title, kind !== 'tariffs' && link(path('spreadsheets', kind), 'Spreadsheet', { class: 'button' }), button(`New ${k.one}`, () => add(k, data), { class: 'main' })),
    h('nav', { class: 'views', 'aria-label': 'Lists' }, Object.entries(kinds).map(([other, { title }]) => link(path('customers', other), title, { 'aria-current': other === kind && 'page' }))),
    (items.length > 5 || name) && finder(`Find a ${k.one}`, 'tbody tr', { key: kind, value: name, onchange: ({ target }) => {
      if (items.length >= most || name) location.hash = path(...['customers', kind, ...target.value ? ['of', target.value] : []]);
    } }),
    table(items.length < most ? '' : `The first ${most}. Enter the full name to find another.`, [...k.columns,
      ['', one => h('div', { class: 'actions' }, k.more?.(one), button('Edit', () => change(k, kind, one, data)), button('Remove', () => drop(k, kind, one)))]],
    items, name ? `Nothing is named ${name}.` : `There is no ${k.one} yet.`),
  ];
}

/** filled are the fields that say something. */
const filled = given => Object.fromEntries([...given].filter(([, value]) => value !== '').map(([name, value]) => [name, name === 'maxParticipants' ? Number(value) : value]));

async function add(k, data) {
  if (await dialog(`New ${k.one}`, k.fields(undefined, data), 'Add', false, given => k.add({ ...filled(given), ...k.settings?.(given) }))) toast(`Added the ${k.one}.`);
}

const address = (k, kind, one) => k.at?.(one) ?? path(kind, one.id);

async function change(k, kind, one, data) {
  const done = await dialog(`Edit ${called(k, one)}`, k.fields(one, data), 'Save', false, given => {
    const wanted = { ...k.whole && Object.fromEntries(k.whole.map(name => [name, 0])), ...filled(given), ...k.settings?.(given) };
    if (one.blocked !== undefined) wanted.blocked = given.has('blocked');
    if (kind === 'numbers') wanted.customerId = given.get('customerId');
    return edit(address(k, kind, one), wanted);
  });
  if (done) toast('Saved.');
}

async function topUp(a) {
  const id = crypto.randomUUID?.(); // so that it is added once, however often it is sent
  if (await dialog(`Top up ${a.name}`, [amount(`Amount (${a.currency})`, 'amount', ''), field('Reason', 'reason', '', { placeholder: 'Such as invoice 2026-0017' })], 'Add', false,
    given => post(path('accounts', a.id, 'top-ups'), { id, currency: a.currency, ...filled(given) }))) toast('The account is topped up.');
}

async function drop(k, kind, one) {
  if (!await ask(`Remove ${called(k, one)}?`, k.restored ? 'This fails if it is still in use. History and usage are kept.' : 'This fails if it is still in use. Active calls are not affected.', 'Remove', true)) return;
  await remove(address(k, kind, one));
  toast(`Removed ${called(k, one)}.`, false, k.restored && ['Undo', () => post(path(kind, one.id, 'restore'))]);
}
