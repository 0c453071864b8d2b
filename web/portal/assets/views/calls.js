import { get, path } from '../api.js';
import { h, table, time, word } from '../dom.js';
import { head, panel, facts, link } from '../parts.js';
import { since, telephone } from '../words.js';
import { Listing } from '../listing.js';
import { asked, field, form, span } from './search.js';
import { ladder } from './ladder.js';
import { story } from './callstory.js';

export let every = 3000;

const listing = new Listing('Search calls');

export async function load(what, text) {
  const query = asked(what, text);
  if (!query) {
    const call = await get(path('calls', what));
    every = (call.story?.legs ?? [call]).every(leg => leg.endedAt) ? 0 : 2000;
    return call;
  }
  every = query.size ? 0 : 3000;
  return listing.load('/calls', { ...Object.fromEntries(span(query)), newest: 'true' });
}

export const draw = (data, what, text) => {
  const query = asked(what, text);
  return query ? list(data, query) : trace(data);
};

const outcomes = [['', 'Any'], ['failed', 'Failed'], ['in-progress', 'In progress'], ['refused', 'Refused'], ['busy', 'Busy'], ['no-answer', 'No answer'], ['bad-code', 'Wrong codes'],
  ['no-input', 'No code'], ['limit', 'Full or locked'], ['no-funds', 'No funds'], ['outage', 'Database outage'],
  ['blocked', 'Account blocked'], ['time-limit', 'Time limit'], ['alone', 'Left alone'],
  ['lost', 'Lost'], ['peer-lost', 'Other party lost'], ['media-timeout', 'No audio'], ['no-media-path', 'Audio blocked'],
  ['node-failure', 'Node failed'], ['error', 'Error'], ['hangup', 'Hung up'],
  ['4xx', 'SIP 4xx'], ['5xx', 'SIP 5xx']];

const number = text => telephone(text) || 'withheld';

function list({ items, next }, query) {
  const firstLegs = items.filter(c => c.rootId === c.id || !items.some(first => first.id === c.rootId));
  return [
    head('Calls'),
    form('calls',
      field(query, query.has('number') ? 'number' : 'search', 'Number, user or Call-ID', { type: 'search' }),
      field(query, 'room', 'Room', { type: 'search' }),
      field(query, 'outcome', 'Outcome', null, outcomes),
      field(query, 'from', 'From', { type: 'date' }),
      field(query, 'to', 'Until', { type: 'date' })),
    table(query.size ? 'Search results, newest first.' : 'The newest calls first.', [
      ['From', c => link(path('calls', c.id), number(c.from))],
      ['To', c => number(c.to)],
      ['Started', c => time(c.startedAt)],
      ['Duration', c => c.answeredAt ? since(c.answeredAt, c.endedAt) : ''],
      ['Outcome', outcome],
      ['Node', c => c.node.node],
    ], firstLegs, next ? 'No match among the calls searched so far. Next searches older ones.'
      : query.size ? 'No call was found. Try fewer digits, or leave a field empty.' : 'No calls yet.'),
    listing.pager({ items, next }),
  ];
}

const id = /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12} ?/g; // which nobody reads

const well = ['hangup', 'left', 'ended', 'ejected', 'alone', 'moved'];

function outcome(c) {
  if (!c.endedAt) return c.answeredAt ? word('in progress', 'good') : word('rings', 'warn');
  if (c.sipStatus === 401) return 'password requested';
  const text = c.cause + (c.sipStatus >= 300 ? ` (${c.sipStatus})` : '');
  return well.includes(c.cause) ? text : word(text, 'warn');
}

function trace(c) {
  const first = c.story?.legs[0] ?? c;
  return [
    head(`${number(first.from)} to ${number(first.to)}`),
    c.story && story(c.story, outcome),
    panel('SIP messages', ladder(c.story?.ladder ?? c)),
    panel('This leg', facts([
      ['Outcome', outcome(c)],
      ...(c.q850 ? [['Q.850 cause', String(c.q850)]] : []),
      ['Started', time(c.startedAt)],
      ['Duration', c.answeredAt ? since(c.answeredAt, c.endedAt) : 'It was not answered'],
      ['Source', c.source && c.source + (c.transport && ` by ${c.transport.toUpperCase()}`)],
      ['Node', `${c.node.node}, ${c.node.site}`],
      ['Call-ID', c.sipCallId && h('code', null, c.sipCallId)],
    ])),
    panel('Steps', table('The call trace, in order.', [
      ['Step', s => s.step],
      ['At', s => time(s.at)],
      ['Outcome', s => word(s.outcome, ['ok', 'answered', ...well].includes(s.outcome) ? 'good' : 'warn')],
      ['Detail', s => s.detail?.replace(id, '')],
    ], c.steps, 'This call has no steps yet.')),
  ];
}
