// A conference that goes on: who is in and speaks, and what can be done.

import { get, post, edit, remove, all, isEmployee, me, path } from '../api.js';
import { h, table, button, word, source } from '../dom.js';
import { rich, t } from '../i18n.js';
import { head, panel, link } from '../parts.js';
import { tick } from '../forms.js';
import { icon } from '../icons.js';
import { since, telephone } from '../words.js';
import { ask, dialog, toast } from '../dialogs.js';
import { askToRemove, bansPanel } from './bans.js';
import { breakoutButtons, breakoutState, placementButtons, placementWords } from './breakout.js';
import { endState, extendButton } from './extension.js';
import { face } from './live.js';
import { quality } from './quality.js';
import { FieldError } from '../fielderrors.js';

/** load adds how the media of each participant is. */
export async function load(conference) {
  const media = new Map((await all(path('conferences', conference.id, 'participants'))).map(p => [p.id, p.media]));
  return { ...conference,
    participants: conference.participants.map(m => ({ ...m, id: m.participantId, media: media.get(m.participantId) })) };
}

const name = m => telephone(m.caller) || t('Number withheld');

function standing(m, all) {
  const words = placementWords(m);
  if (m.mutedByModerator) words.push(t('muted by a moderator'));
  else if (m.muted) words.push(m.unmuteRequested ? t('muted, asked to unmute') : t('muted'));
  if (m.onHold) words.push(t('on hold'));
  if (m.handRaised) words.push(t('hand raised'));
  if (m.talksTo) {
    const other = { name: name(all.find(o => o.id === m.talksTo) ?? {}) };
    words.push(m.private ? t('in private with {name}', other) : t('heard only by {name}', other));
  }
  if (!m.hearing) words.push(m.inLobby ? t('in the lobby') : t('waiting'));
  return words.join(', ');
}

const roles = { moderator: t('moderator'), speaker: t('guest'), 'listen-only': t('listen-only') };

export function draw(c) {
  const may = me.role !== 'readonly';
  const state = [c.phase === 'waiting' ? t('waiting for a moderator') : t('open'), c.locked && t('locked'), c.allMuted && t('all muted'),
    c.recordingId && t('recorded'), c.captions && t('transcribed'), breakoutState(c), endState(c)].filter(Boolean).join(', ');
  return [
    head(c.roomName || t('Two-party call'), may && [
      button(c.locked ? t('Unlock') : t('Lock'), () => edit(path('conferences', c.id), { locked: !c.locked }),
        { title: t('Nobody else can join a locked conference') }),
      c.roomId && button(c.lobby ? t('Turn lobby off') : t('Turn lobby on'), () => edit(path('conferences', c.id), { lobby: !c.lobby }),
        { title: c.lobby ? t('Admits all who wait') : t('New guests wait until they are admitted') }),
      !c.twoParty && button(c.sharingRestricted ? t('Allow screen sharing') : t('Restrict screen sharing'),
        () => edit(path('conferences', c.id), { sharingRestricted: !c.sharingRestricted }), { title: t('All but moderators') }),
      breakoutButtons(c),
      extendButton(c),
      button(c.allMuted ? t('Unmute all') : t('Mute all'), () => edit(path('conferences', c.id), { allMuted: !c.allMuted }),
        { title: t('All but moderators') }),
      button(c.recordingId ? t('Stop recording') : t('Record|verb'),
        () => (c.recordingId ? remove : post)(path('conferences', c.id, 'recording')), { class: c.recordingId && 'danger' }),
      c.roomId && button(c.captions ? t('Stop captions') : t('Start captions'),
        () => (c.captions ? remove : post)(path('conferences', c.id, 'captions'))),
      button(t('End|verb'), () => end(c), { class: 'danger' })]),
    source(c.fromNodes),
    h('p', { class: 'soft' }, rich('{people} for {time}',
      { people: word(t('{count} people', { count: c.participants.length }), 'on'), time: since(c.startedAt) }), ', ', state,
      c.roomId && [' · ', link(path('rooms', c.roomId), t('View room'))],
      me.role === 'operator' && ` · ${c.focus.site} ${c.focus.node}`),
    panel(t('Participants'), table('', [
      [t('Name'), m => h('span', { class: 'person' }, face(m),
        h('span', null, name(m), h('small', null, roles[m.role], m.owner && ', ' + t('owner'))))],
      [t('Voice'), m => m.talking ? word(t('speaks'), 'good') : m.handRaised ? icon('hand') : ''],
      [t('Status'), m => standing(m, c.participants)],
      [t('Quality'), m => quality(m.media?.inbound?.mos || undefined, m.media?.outbound?.mos || undefined)],
      me.role === 'operator' && [t('Codec'), m => m.media?.codec],
      [t('Duration'), m => since(m.joinedAt)],
      may && ['', m => m.inLobby ? lobbyActions(m) : h('div', { class: c.breakout || c.languages ? 'actions many' : 'actions' },
        button(m.mutedByModerator || m.muted && !c.roomId ? t('Unmute') : m.muted ? t('Ask to unmute') : t('Mute'),
          () => edit(path('participants', m.id), { muted: !(m.mutedByModerator || m.muted) })),
        m.talksTo ? button(t('End whisper'), () => edit(path('participants', m.id), { talksTo: '' }),
          { title: t('Everybody hears this participant again') })
          : c.participants.length > 1 && button(t('Whisper'), () => aside(c, m),
            { title: t('Only one other participant hears this one') }),
        placementButtons(c, m, name(m)),
        button(t('Remove'), () => askToRemove(c, m, name(m))))],
    ].filter(Boolean), c.participants, t('Nobody is in this conference.'))),
    bansPanel(c, may, name),
    may && c.roomId && panel(t('Dial out'), h('form', { class: 'actions', key: 'call', onsubmit: event => callIn(c, event.target) },
      h('label', null, h('span', { class: 'hidden' }, t('Phone number')),
        h('input', { type: 'tel', id: 'number', autocomplete: 'off', placeholder: '+49 89 123456', required: true })),
      h('button', { class: 'main' }, t('Call|verb'))),
    h('p', { class: 'soft' }, t('The callee hears an invitation, and presses 1 to join. The account pays for the call.'))),
  ];
}

function lobbyActions(m) {
  const decide = admit => () => edit(path('participants', m.id), { admit });
  return h('div', { class: 'actions' }, button(t('Admit'), decide(true)), button(t('Deny'), decide(false)));
}

async function aside(c, m) {
  const fields = [
    h('label', null, t('Whisper to'), h('select', { name: 'to' },
      c.participants.filter(o => o.id !== m.id && !o.inLobby && o.breakoutRoom === m.breakoutRoom)
        .map(o => h('option', { value: o.id }, name(o))))),
    tick(t('In private'), 'private', false, { says: t('The two hear nobody else.') })];
  return await dialog(t('Whisper: {name}', { name: name(m) }), fields, t('Start whisper'), false,
    data => edit(path('participants', m.id), { talksTo: data.get('to'), private: data.has('private') })) !== null;
}

async function end(c) {
  if (!await ask(t('End the conference of {name}?', { name: c.roomName }),
    t('{count} people are in. All calls end.', { count: c.participants.length }), t('End|verb'), true)) return false;
  await post(path('conferences', c.id, 'end'));
}

const pause = ms => new Promise(done => setTimeout(done, ms));

const failures = {
  'no-input': t('they answered, but did not press 1'), busy: t('the line is busy'), 'no-answer': t('nobody answered'),
  declined: t('they declined the call'), 'no-such-number': t('there is no such number'), hangup: t('they hung up'),
  'no-funds': t('the account has no funds left'), limit: t('the room or the account is at its limit'), error: t('the call failed'),
};

/** outcome waits until a call has led into the conference, or has ended. */
async function outcome(id) {
  for (let unknown = 0; ; await pause(500)) {
    try {
      const call = await get(path('calls', id));
      if (call.endedAt) return failures[call.cause] ?? t('the call ended ({cause})', { cause: call.cause });
      if (call.steps.some(s => (s.step === 'join' || s.step === 'forward') && s.outcome === 'ok')) return '';
    } catch (e) {
      if (e.status !== 404 || ++unknown > 20) throw e; // its trace may not be there yet
    }
  }
}

async function callIn(c, form) {
  const number = form.elements.number.value.trim();
  const [called] = (await post(path('rooms', c.roomId, 'calls'), { numbers: [number] })).items;
  if (called.problem) throw new FieldError('number', `${number}: ${called.problem}`);
  form.reset();
  toast(t('Calling {number}.', { number }));
  if (isEmployee()) return; // who cannot read call traces
  const why = await outcome(called.callId);
  if (why) throw new Error(t('{number} did not join: {reason}.', { number, reason: why }));
}
