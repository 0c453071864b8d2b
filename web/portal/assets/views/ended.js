// A conference that has ended: who was in, how well they heard, what it cost, and its recordings.

import { get, all, isEmployee, me, path } from '../api.js';
import { h, table, time } from '../dom.js';
import { t } from '../i18n.js';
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
  return h('span', null, amount(stay), calls.map(x => h('small', null, `+ ${amount(x)} ${services[x.service] ?? x.service}`)));
}

const services = { incoming: t('incoming'), outgoing: t('outgoing'), video: t('video'), transcription: t('transcription') };

const roles = { moderator: t('moderator'), speaker: t('guest'), 'listen-only': t('listened') };

export function draw(c) {
  const total = c.totals.map(sum => money(sum.amount, sum.currency)).join(' + ');
  return [
    head(c.roomName || t('Two-party call'), c.roomId && !c.twoParty && link(path('rooms', c.roomId), t('View room'), { class: 'button' })),
    panel(c.twoParty ? t('This call has ended') : t('This conference has ended'), facts([
      [t('Started'), time(c.startedAt)], [t('Duration'), since(c.startedAt, c.endedAt)], [t('Charged'), total],
      !c.twoParty && [t('People'), c.people.length],
      me.role === 'operator' && ['Where', `${c.focus.site} ${c.focus.node}`]].filter(Boolean))),
    c.recordings.length > 0 && panel(t('Recordings'), recordings(c.recordings)),
    c.transcripts.length > 0 && panel(t('Transcripts'), transcripts(c.transcripts)),
    (!c.twoParty || c.people.length > 0) && panel(t('Participants'), table('', [
      [t('Who'), p => [telephone(p.caller) || t('Number withheld'), h('small', null, roles[p.role])]],
      [t('Joined'), p => time(p.joinedAt)],
      [t('Duration'), p => span((new Date(p.leftAt ?? c.endedAt) - new Date(p.joinedAt)) / 1000)],
      !isEmployee() && [t('Quality'), p => { const x = c.records.find(x => x.id === p.id); return x && quality(x.inbound?.mos, x.outbound?.mos); }],
      !isEmployee() && [t('Charged'), p => charges(c.records, p), 'number'],
    ].filter(Boolean), c.people, t('This conference had no participants.'))),
  ];
}
