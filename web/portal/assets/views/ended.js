// A conference that has ended: who was in, how well they heard, what it cost, and its recordings.

import { get, all, isEmployee, me, path } from '../api.js';
import { h, table, time } from '../dom.js';
import { query } from '../listing.js';
import { head, panel, facts, link } from '../parts.js';
import { since, span, telephone, exact, money } from '../words.js';
import { quality } from './quality.js';
import { recordings } from './player.js';
import { transcripts } from './transcripts.js';

export async function load(c) {
  const to = new Date(new Date(c.endedAt).getTime() + 60000).toISOString(); // stays end a moment after their conference
  const filter = query({ conference: c.id, from: c.startedAt, to, ...c.roomId ? { room: c.roomId } : { customer: c.customerId } });
  const [people, records, usage, kept, texts] = await Promise.all([
    all(path('conferences', c.id, 'participants') + '?left=true'),
    ...isEmployee() ? [[], { totals: [] }] : [all('/xdrs' + filter, 5000), get('/usage' + filter)],
    get('/recordings?conference=' + encodeURIComponent(c.id)), get('/transcripts' + query({ conference: c.id }))]);
  return { ...c, people, records, totals: usage.totals, recordings: kept.items, transcripts: texts.items };
}

/** charges lists a participant's stay, its extra services, and the call that ended with it if that has a record of its own. */
function charges(records, p) {
  const stay = records.find(x => x.id === p.id);
  if (!stay) return '';
  const amount = x => exact(x.correction?.amount ?? x.amount, x.currency);
  const calls = records.filter(x => x !== stay && x.callId === stay.callId && x.service !== stay.service &&
    (x.endedAt === stay.endedAt || x.service === 'video' || x.service === 'transcription'));
  return h('span', null, amount(stay), calls.map(x => h('small', null, `+ ${amount(x)} ${x.service}`)));
}

const roles = { moderator: 'moderator', speaker: 'guest', 'listen-only': 'listened' };

export function draw(c) {
  const total = c.totals.map(t => money(t.amount, t.currency)).join(' + ');
  return [
    head(c.roomName || 'Two-party call', c.roomId && link(path('rooms', c.roomId), 'View room', { class: 'button' })),
    panel('This conference has ended', facts([
      ['Started', time(c.startedAt)], ['Duration', since(c.startedAt, c.endedAt)], ['Charged', total], ['People', c.people.length],
      me.role === 'operator' && ['Where', `${c.focus.site} ${c.focus.node}`]].filter(Boolean))),
    c.recordings.length > 0 && panel('Recordings', recordings(c.recordings)),
    c.transcripts.length > 0 && panel('Transcripts', transcripts(c.transcripts)),
    panel('Participants', table('', [
      ['Who', p => [telephone(p.caller) || 'Number withheld', h('small', null, roles[p.role])]],
      ['Joined', p => time(p.joinedAt)],
      ['Duration', p => span((new Date(p.leftAt ?? c.endedAt) - new Date(p.joinedAt)) / 1000)],
      !isEmployee() && ['Quality', p => { const x = c.records.find(x => x.id === p.id); return x && quality(x.inbound?.mos, x.outbound?.mos); }],
      !isEmployee() && ['Charged', p => charges(c.records, p), 'number'],
    ].filter(Boolean), c.people, 'This conference had no participants.')),
  ];
}
