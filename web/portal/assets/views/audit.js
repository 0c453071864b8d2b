import { h, table, time, word } from '../dom.js';
import { t } from '../i18n.js';
import { head, facts } from '../parts.js';
import { Listing } from '../listing.js';
import { asked, field, form, span } from './search.js';

export let every = 5000;

const listing = new Listing(t('Search entries'));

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
    head(t('Audit trail')),
    form('audit',
      field(query, 'object', t('What'), { type: 'search', placeholder: t('The name of a room, account, node …') }),
      field(query, 'who', t('Who'), { type: 'search', placeholder: t('Name') }),
      field(query, 'operation', t('Operation'), { type: 'search', placeholder: t('Such as {example}', { example: 'edit room' }) }),
      field(query, 'from', t('From|date'), { type: 'date' }),
      field(query, 'to', t('Until'), { type: 'date' })),
    table(query.size ? t('Search results, newest first.') : t('Changes, newest first.'), [
      [t('What'), e => [h('strong', { title: e.objectId }, e.objectName || words(e.kind || e.operation)), (e.objectName || e.kind) && h('div', { class: 'soft' }, words(e.operation))]],
      [t('Who'), e => [e.who || t('unknown'), e.address && h('div', { class: 'soft' }, e.address)]],
      [t('When'), e => time(e.at)],
      [t('Changes'), changes, 'changes'],
    ], items, query.size ? t('Nothing was found. Names must match exactly; clear a field to see more.') : t('No changes yet.')),
    listing.pager({ items, next }),
  ];
}

function changes(e) {
  const added = e.fields.every(f => !f.old), fields = e.fields.filter(f => !id.test(f.new) || !added);
  return [
    e.refused && h('div', null, word(t('refused ({status})', { status: e.refused }), 'warn'), e.omitted ? ', ' + t('as were {count} more before', { count: e.omitted }) : ''),
    fields.length > 0 && (added ? whole(fields) : diff(fields)),
  ];
}

/** value writes what a field is. */
const value = text => ({ true: t('yes'), false: t('no') })[text] ?? text;

const id = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/; // which nobody reads

/** whole is what something new is like: in a line if it is short. */
const whole = fields => fields.length === 1 && !fields[0].secret ? `${words(fields[0].name)}: ${value(fields[0].new)}`
  : h('details', { class: 'added' }, h('summary', null, t('{count} fields', { count: fields.length })), facts(fields.map(f => [words(f.name), f.secret ? t('set') : value(f.new)])));

const diff = fields => h('table', { class: 'diff' }, h('thead', null, h('tr', null, [t('Field'), t('Before'), t('After')].map(title => h('th', { scope: 'col' }, title)))),
  h('tbody', null, fields.map(f => h('tr', null, h('th', { scope: 'row' }, words(f.name)), f.secret
    ? h('td', { colspan: 2 }, t('changed'))
    : [h('td', { class: 'old' }, value(f.old) ?? ''), h('td', { class: 'new' }, value(f.new) || t('none'))]))));
