// What a room's settings mean, in sentences.

import { span } from '../words.js';

const sounds = { tone: 'a tone', name: 'the name' };

export function inWords(r) {
  const guests = { speaker: 'Guests can speak.', 'listen-only': 'Guests can only listen.', moderator: 'Guests can do all that moderators can.' }[r.guestRole];
  const { mode, announce } = r.recording;
  return [
    r.moderated ? 'Guests wait until a moderator joins.' : 'Conferences begin with the first caller.',
    r.moderated && r.endGraceSeconds > 0 && `They continue for ${span(r.endGraceSeconds)} after the last moderator has left.`,
    r.lobby && 'Each guest waits in the lobby until a moderator admits them.',
    guests,
    r.interpretation?.length > 0 && `Interpreters have channels for ${r.interpretation.join(', ')}.`,
    r.maxParticipants > 0 && `At most ${r.maxParticipants} people can be in.`,
    r.entrySound !== 'none' && `When somebody joins, the others hear ${sounds[r.entrySound]}${r.exitSound === r.entrySound ? ', and likewise when somebody leaves' : ''}.`,
    r.exitSound !== 'none' && r.exitSound !== r.entrySound && `When somebody leaves, the others hear ${sounds[r.exitSound]}.`,
    { off: 'Conferences cannot be recorded.', 'on-demand': 'Moderators can record a conference.', always: 'Each conference is recorded.' }[mode] + (mode !== 'off' && !announce ? ' Nobody is told.' : ''),
    r.video ? `Up to ${r.maxVideoSenders || 25} cameras and screens can be on at once.` : 'Video is off.',
    r.callBack && 'Participants whose calls are lost are called back.',
    r.afterCut === 'bridge' && 'After a network partition, the sites’ conferences are merged.',
  ].filter(Boolean);
}
