// The recordings of phone calls, for the rows of a call log.

import { get, me, path } from '../api.js';
import { h, button, time } from '../dom.js';
import { dialog } from '../dialogs.js';
import { t } from '../i18n.js';
import { query } from '../listing.js';
import { fileName, nameOf, source } from './player.js';

/**
 * @typedef {object} Recording
 * @property {string} id
 * @property {string} callId
 * @property {string} roomName
 * @property {string} format
 * @property {string} startedAt
 */

/** The API takes this many calls in one request. */
const callsAtOnce = 100;

/** @param {string} [username] */
const listPath = username => username ? path('sip-users', username, 'recordings') : '/recordings';

/**
 * loadCallRecordings returns the recordings of each call that has any. If they cannot be read, the log is shown without them.
 * @param {string[]} calls the ids of their first legs
 * @param {string} [username] only those in which this user took part
 */
export async function loadCallRecordings(calls, username) {
  /** @type {Map<string, Recording[]>} */
  const found = new Map(), unique = [...new Set(calls)].filter(Boolean);
  for (let i = 0; i < unique.length && me.role !== 'readonly'; i += callsAtOnce) {
    const call = unique.slice(i, i + callsAtOnce).join(',');
    const { items } = await get(listPath(username) + query({ call, limit: '1000' })).catch(() => ({ items: [] }));
    for (const r of items) found.set(r.callId, [...found.get(r.callId) ?? [], r]);
  }
  return found;
}

/**
 * @param {Recording} r
 * @param {string} [username]
 */
async function playersOf(r, username) {
  const address = listPath(username) + path(r.id);
  /** @type {{segments: {id: string, number: number, startedAt: string}[]}} */
  const { segments } = await get(address);
  return Promise.all(segments.map(async s => {
    const src = await source(address + path('segments', s.id, 'audio'));
    return h('figure', null,
      h('figcaption', null, h('strong', null, nameOf(r)), ' ', time(s.startedAt)),
      h('audio', { controls: true, src, 'aria-label': t('Recording of {name}', { name: nameOf(r) }) }),
      h('a', { href: src, download: `${fileName(r, s, segments)}.${r.format}` }, t('Download')));
  }));
}

/**
 * play shows the parts of a call, and plays one after the other.
 * @param {Recording[]} recordings
 * @param {string} [username]
 */
async function play(recordings, username) {
  const box = h('div', { class: 'call-recordings' }, (await Promise.all(recordings.map(r => playersOf(r, username)))).flat());
  const players = [...box.querySelectorAll('audio')];
  const start = (/** @type {number} */ i) => players[i]?.play().catch(() => {}); // browsers may want another click
  players.forEach((player, i) => player.addEventListener('ended', () => start(i + 1)));
  const closed = dialog(t('Call recording'), box, t('Close'));
  start(0);
  await closed;
  for (const player of players) URL.revokeObjectURL(player.src);
  return false;
}

/**
 * playButton returns nothing for a call without recordings.
 * @param {Recording[] | undefined} recordings
 * @param {string} [username] as for loadCallRecordings
 */
export const playButton = (recordings, username) => recordings?.length ? button(t('Play'), () => play(recordings, username)) : null;
