// What a room's settings mean, in sentences.

import { t } from '../i18n.js';
import { span } from '../words.js';

const onEntry = { tone: t('When somebody joins, the others hear a tone.'), name: t('When somebody joins, the others hear the name.') };
const onExit = { tone: t('When somebody leaves, the others hear a tone.'), name: t('When somebody leaves, the others hear the name.') };
const onBoth = {
  tone: t('When somebody joins, the others hear a tone, and likewise when somebody leaves.'),
  name: t('When somebody joins, the others hear the name, and likewise when somebody leaves.'),
};

export function inWords(r) {
  const guests = { speaker: t('Guests can speak.'), 'listen-only': t('Guests can only listen.'),
    moderator: t('Guests can do all that moderators can.') }[r.guestRole];
  const { mode, announce } = r.recording;
  return [
    r.moderated ? t('Guests wait until a moderator joins.') : t('Conferences begin with the first caller.'),
    r.moderated && r.endGraceSeconds > 0 &&
      t('They continue for {time} after the last moderator has left.', { time: span(r.endGraceSeconds) }),
    r.schedule && r.runOver && t('Conferences may run past their end.'),
    r.aloneSeconds > 0 && t('Somebody who is alone for {time} is asked whether to stay.', { time: span(r.aloneSeconds) }),
    r.chatHistory && t('Latecomers see the earlier chat.'),
    r.lobby && t('Each guest waits in the lobby until a moderator admits them.'),
    guests,
    r.interpretation?.length > 0 && t('Interpreters have channels for {languages}.', { languages: r.interpretation.join(', ') }),
    r.maxParticipants > 0 && t('At most {count} people can be in.', { count: r.maxParticipants }),
    ...r.entrySound === r.exitSound ? [onBoth[r.entrySound]] : [onEntry[r.entrySound], onExit[r.exitSound]],
    { off: t('Conferences cannot be recorded.'), 'on-demand': t('Moderators can record a conference.'),
      always: t('Each conference is recorded.') }[mode] + (mode !== 'off' && !announce ? ' ' + t('Nobody is told.') : ''),
    r.video ? t('Up to {count} cameras and screens can be on at once.', { count: r.maxVideoSenders || 25 }) : t('Video is off.'),
    r.callBack && t('Participants whose calls are lost are called back.'),
    r.afterCut === 'bridge' && t('After a network partition, the sites’ conferences are merged.'),
  ].filter(Boolean);
}
