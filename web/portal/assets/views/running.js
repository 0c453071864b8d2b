// A conference that goes on: who is in and speaks, and what can be done.

import { get, post, edit, remove, all, isEmployee, me, path } from '../api.js';
import { h, table, button, word, source } from '../dom.js';
import { head, panel, link } from '../parts.js';
import { tick } from '../forms.js';
import { icon } from '../icons.js';
import { count, since, telephone } from '../words.js';
import { ask, dialog, toast } from '../dialogs.js';
import { breakoutButtons, breakoutState, placementButtons, placementWords } from './breakout.js';
import { face } from './live.js';
import { quality } from './quality.js';

/** load adds how the media of each participant is. */
export async function load(conference) {
  const media = new Map((await all(path('conferences', conference.id, 'participants'))).map(p => [p.id, p.media]));
  return { ...conference, participants: conference.participants.map(m => ({ ...m, id: m.participantId, media: media.get(m.participantId) })) };
}

const name = m => telephone(m.caller) || 'Number withheld';

function standing(m, all) {
  const words = placementWords(m);
  if (m.mutedByModerator) words.push('muted by a moderator');
  else if (m.muted) words.push(m.unmuteRequested ? 'muted, asked to unmute' : 'muted');
  if (m.onHold) words.push('on hold');
  if (m.handRaised) words.push('hand raised');
  if (m.talksTo) words.push(`${m.private ? 'in private with' : 'heard only by'} ${name(all.find(o => o.id === m.talksTo) ?? {})}`);
  if (!m.hearing) words.push(m.inLobby ? 'in the lobby' : 'waiting');
  return words.join(', ');
}

const roles = { moderator: 'moderator', speaker: 'guest', 'listen-only': 'listen-only' };

export function draw(c) {
  const may = me.role !== 'readonly', silent = c.participants.some(m => m.mutedByModerator || m.muted);
  const state = [c.phase === 'waiting' ? 'waiting for a moderator' : 'open', c.locked && 'locked', c.allMuted && 'all muted', c.recordingId && 'recorded', c.captions && 'transcribed', breakoutState(c)].filter(Boolean).join(', ');
  return [
    head(c.roomName || 'Two-party call', may && [
      button(c.locked ? 'Unlock' : 'Lock', () => edit(path('conferences', c.id), { locked: !c.locked }), { title: 'Nobody else can join a locked conference' }),
      c.roomId && button(c.lobby ? 'Turn lobby off' : 'Turn lobby on', () => edit(path('conferences', c.id), { lobby: !c.lobby }),
        { title: c.lobby ? 'Admits all who wait' : 'New guests wait until they are admitted' }),
      breakoutButtons(c),
      button(c.allMuted ? 'Unmute all' : 'Mute all', () => edit(path('conferences', c.id), { allMuted: !c.allMuted }), { title: 'All but moderators' }),
      button(c.recordingId ? 'Stop recording' : 'Record', () => (c.recordingId ? remove : post)(path('conferences', c.id, 'recording')), { class: c.recordingId && 'danger' }),
      c.roomId && button(c.captions ? 'Stop captions' : 'Start captions', () => (c.captions ? remove : post)(path('conferences', c.id, 'captions'))),
      button('End', () => end(c), { class: 'danger' })]),
    source(c.fromNodes),
    h('p', { class: 'soft' }, word(count(c.participants.length, 'person', 'people'), 'on'), ` for ${since(c.startedAt)}, `, state,
      c.roomId && [' · ', link(path('rooms', c.roomId), 'View room')],
      me.role === 'operator' && ` · ${c.focus.site} ${c.focus.node}`),
    panel('Participants', table('', [
      ['Name', m => h('span', { class: 'person' }, face(m), h('span', null, name(m), h('small', null, roles[m.role], m.owner && ', owner')))],
      ['Voice', m => m.talking ? word('speaks', 'good') : m.handRaised ? icon('hand') : ''],
      ['Status', m => standing(m, c.participants)],
      ['Quality', m => quality(m.media?.inbound?.mos || undefined, m.media?.outbound?.mos || undefined)],
      me.role === 'operator' && ['Codec', m => m.media?.codec],
      ['Duration', m => since(m.joinedAt)],
      may && ['', m => m.inLobby ? lobbyActions(m) : h('div', { class: c.breakout || c.languages ? 'actions many' : 'actions' },
        button(m.mutedByModerator || m.muted && !c.roomId ? 'Unmute' : m.muted ? 'Ask to unmute' : 'Mute', () => edit(path('participants', m.id), { muted: !(m.mutedByModerator || m.muted) })),
        m.talksTo ? button('End whisper', () => edit(path('participants', m.id), { talksTo: '' }), { title: 'Everybody hears this participant again' })
          : c.participants.length > 1 && button('Whisper', () => aside(c, m), { title: 'Only one other participant hears this one' }),
        placementButtons(c, m, name(m)),
        button('Remove', () => drop(m)))],
    ].filter(Boolean), c.participants, 'Nobody is in this conference.')),
    may && c.roomId && panel('Dial out', h('form', { class: 'actions', key: 'call', onsubmit: event => callIn(c, event.target) },
      h('label', null, h('span', { class: 'hidden' }, 'Phone number'), h('input', { type: 'tel', id: 'number', autocomplete: 'off', placeholder: '+49 89 123456', required: true })),
      h('button', { class: 'main' }, 'Call')),
    h('p', { class: 'soft' }, 'The callee hears an invitation, and presses 1 to join. The account pays for the call.')),
  ];
}

function lobbyActions(m) {
  const decide = admit => () => edit(path('participants', m.id), { admit });
  return h('div', { class: 'actions' }, button('Admit', decide(true)), button('Deny', decide(false)));
}

async function aside(c, m) {
  const fields = [
    h('label', null, 'Whisper to', h('select', { name: 'to' },
      c.participants.filter(o => o.id !== m.id && !o.inLobby && o.breakoutRoom === m.breakoutRoom).map(o => h('option', { value: o.id }, name(o))))),
    tick('In private', 'private', false, { says: 'The two hear nobody else.' })];
  return await dialog(`Whisper: ${name(m)}`, fields, 'Start whisper', false,
    data => edit(path('participants', m.id), { talksTo: data.get('to'), private: data.has('private') })) !== null;
}

async function drop(m) {
  if (!await ask(`Remove ${name(m)}?`, 'The call ends. Anyone who has the code can call again, unless you lock the conference.', 'Remove', true)) return false;
  await remove(path('participants', m.id));
}

async function end(c) {
  if (!await ask(`End the conference of ${c.roomName}?`, `${count(c.participants.length, 'person is', 'people are')} in. All calls end.`, 'End', true)) return false;
  await post(path('conferences', c.id, 'end'));
}

const pause = ms => new Promise(done => setTimeout(done, ms));

const failures = {
  'no-input': 'they answered, but did not press 1', busy: 'the line is busy', 'no-answer': 'nobody answered',
  declined: 'they declined the call', 'no-such-number': 'there is no such number', hangup: 'they hung up',
  'no-funds': 'the account has no funds left', limit: 'the room or the account is at its limit', error: 'the call failed',
};

/** outcome waits until a call has led into the conference, or has ended. */
async function outcome(id) {
  for (let unknown = 0; ; await pause(500)) {
    try {
      const call = await get(path('calls', id));
      if (call.endedAt) return failures[call.cause] ?? `the call ended (${call.cause})`;
      if (call.steps.some(s => (s.step === 'join' || s.step === 'forward') && s.outcome === 'ok')) return '';
    } catch (e) {
      if (e.status !== 404 || ++unknown > 20) throw e; // its trace may not be there yet
    }
  }
}

async function callIn(c, form) {
  const number = form.elements.number.value.trim();
  const [called] = (await post(path('rooms', c.roomId, 'calls'), { numbers: [number] })).items;
  if (called.problem) throw new Error(`${number}: ${called.problem}`);
  form.reset();
  toast(`Calling ${number}.`);
  if (isEmployee()) return; // who cannot read call traces
  const why = await outcome(called.callId);
  if (why) throw new Error(`${number} did not join: ${why}.`);
}
