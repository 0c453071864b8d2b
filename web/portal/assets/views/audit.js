import { h, table, time, word } from '../dom.js';
import { head, facts } from '../parts.js';
import { count } from '../words.js';
import { Listing } from '../listing.js';
import { asked, field, form, span } from './search.js';

export let every = 5000;

const listing = new Listing('entries');

export function load(what, text) {
  const q = span(asked(what, text) ?? '');
  every = q.size ? 0 : 5000;
  if (q.has('operation')) q.set('operation', q.get('operation').toLowerCase().replaceAll(' ', '-'));
  return listing.load('/audit', { ...Object.fromEntries(q), newest: 'true' });
}

/** words writes the names of operations and fields as people do: edit-room, recording.maxDays. */
const words = id => id.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[-.]/g, ' ').toLowerCase();

export function draw({ items, next }, what, text) {
  const query = asked(what, text) ?? new URLSearchParams();
  return [
    head('Audit trail'),
    form('audit',
      field(query, 'object', 'What', { type: 'search', placeholder: 'The name of a room, account, node …' }),
      field(query, 'who', 'Who', { type: 'search', placeholder: 'Name' }),
      field(query, 'operation', 'Operation', { type: 'search', placeholder: 'Such as edit room' }),
      field(query, 'from', 'From', { type: 'date' }),
      field(query, 'to', 'Until', { type: 'date' })),
    table(query.size ? 'Search results, newest first.' : 'Changes, newest first.', [
      ['What', e => [h('strong', { title: e.objectId }, e.objectName || words(e.kind || e.operation)), (e.objectName || e.kind) && h('div', { class: 'soft' }, words(e.operation))]],
      ['Who', e => [e.who || 'unknown', e.address && h('div', { class: 'soft' }, e.address)]],
      ['When', e => time(e.at)],
      ['Changes', changes, 'changes'],
    ], items, query.size ? 'Nothing was found. Names must match exactly; clear a field to see more.' : 'No changes yet.'),
    listing.pager({ items, next }),
  ];
}

function changes(e) {
  const added = e.fields.every(f => !f.old), fields = e.fields.filter(f => !id.test(f.new) || !added);
  return [
    e.refused && h('div', null, word(`refused (${e.refused})`, 'warn'), e.omitted ? `, as were ${count(e.omitted, 'more', 'more')} before` : ''),
    fields.length > 0 && (added ? whole(fields) : diff(fields)),
  ];
}

/** value writes what a field is. */
const value = text => ({ true: 'yes', false: 'no' })[text] ?? text;

const id = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/; // which nobody reads

/** whole is what something new is like: in a line if it is short. */
const whole = fields => fields.length === 1 && !fields[0].secret ? `${words(fields[0].name)}: ${value(fields[0].new)}`
  : h('details', { class: 'added' }, h('summary', null, count(fields.length, 'field')), facts(fields.map(f => [words(f.name), f.secret ? 'set' : value(f.new)])));

const diff = fields => h('table', { class: 'diff' }, h('thead', null, h('tr', null, ['Field', 'Before', 'After'].map(t => h('th', { scope: 'col' }, t)))),
  h('tbody', null, fields.map(f => h('tr', null, h('th', { scope: 'row' }, words(f.name)), f.secret
    ? h('td', { colspan: 2 }, 'changed')
    : [h('td', { class: 'old' }, value(f.old) ?? ''), h('td', { class: 'new' }, value(f.new) || 'none')]))));
