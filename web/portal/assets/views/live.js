// A conference that goes on, in short: its room, who is in, and who speaks.

import { h } from '../dom.js';
import { t } from '../i18n.js';
import { icon } from '../icons.js';
import { withoutMark } from '../language.js';
import { path } from '../api.js';
import { link } from '../parts.js';
import { since, telephone } from '../words.js';

const faces = 8; // that are shown

/** face is a participant as a round sign, which lights up when its voice is heard. */
export const face = m => h('span', { class: m.talking ? 'face talks' : 'face', key: m.participantId, title: telephone(m.caller) || t('Number withheld') },
  /^[^\d+]/.test(m.caller) && initials(m.caller) || icon('call'));

const initials = name => (withoutMark(name).match(/[\p{L}\p{N}][\p{L}\p{N}\p{M}'’]*/gu) ?? []).slice(0, 2).map(w => [...w][0].toUpperCase()).join('');

/** speakers tells who is heard now. */
function speakers(list) {
  const names = list.filter(m => m.talking).map(m => telephone(m.caller) || t('Somebody'));
  if (names.length === 0) return t('Nobody is speaking.');
  const [first, second] = names;
  if (names.length > 2) return t('{first} and {second} and {number} more speak.', { first, second, number: names.length - 2 });
  return second ? t('{first} and {second} speak.', { first, second }) : t('{first} speaks.', { first });
}

export const live = c => link(path('conferences', c.id), [
  h('span', { class: 'title' }, h('strong', null, c.roomName), h('span', { class: 'on' }, since(c.startedAt))),
  c.participants && h('span', { class: 'faces' }, c.participants.slice(0, faces).map(face), c.participants.length > faces && h('span', { class: 'face' }, `+${c.participants.length - faces}`)),
  c.participants && h('span', { class: 'soft' }, t('{count} people.', { count: c.participants.length }), ' ', speakers(c.participants)),
], { class: 'card', key: c.id });
