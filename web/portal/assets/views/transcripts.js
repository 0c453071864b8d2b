// Transcripts: the list, which is searched by what was said, and the lines of one.

import { get, me, path, remove, request } from '../api.js';
import { ask, toast } from '../dialogs.js';
import { button, h, table, time } from '../dom.js';
import { t } from '../i18n.js';
import { locale } from '../language.js';
import { Listing } from '../listing.js';
import { head, link, save } from '../parts.js';
import { since, telephone } from '../words.js';

/**
 * @typedef {{id: string, roomName: string, language: string, startedAt: string, endedAt: string}} Transcript
 * @typedef {{id: string, speaker: string, startedAt: string, text: string}} Line
 * @typedef {{page: Page<Transcript>} | {transcript: Transcript, page: Page<Line>}} Data
 */

/**
 * @template T
 * @typedef {import('../listing.js').Page<T>} Page
 */

const listing = new Listing(t('Search transcripts')), lines = new Listing(t('Search lines'));

export const every = 0; // each reading of the lines is audited

/**
 * @param {string} [id]
 * @returns {Promise<Data>}
 */
export async function load(id) {
  if (!id) return { page: /** @type {Page<Transcript>} */ (await listing.load('/transcripts', { newest: 'true' })) };
  const [transcript, page] = await Promise.all([get(path('transcripts', id)), lines.load(path('transcripts', id, 'lines'))]);
  return { transcript, page: /** @type {Page<Line>} */ (page) };
}

/** @param {Data} data */
export const draw = data => 'transcript' in data ? drawLines(data.transcript, data.page) : [
  head(t('Transcripts')),
  listing.draw(data.page, columns, t('There are no transcripts. Start captions on the page of a conference, or on its meeting page.')),
];

/** @type {import('../listing.js').Column<Transcript>[]} */
const columns = [
  [t('Room'), item => me.role === 'readonly' ? item.roomName : link(path('transcripts', item.id), item.roomName)],
  [t('Started'), item => time(item.startedAt)],
  [t('Duration'), item => since(item.startedAt, item.endedAt)],
  [t('Language'), item => item.language],
];

/** @param {Transcript[]} list of one conference */
export const transcripts = list => table('', columns, list, '');

/**
 * @param {Transcript} item
 * @param {Page<Line>} page
 */
const drawLines = (item, page) => [
  head(t('Transcript of {name}', { name: item.roomName }), [
    button(t('Download text'), () => download(item, 'txt')), button(t('Download WebVTT'), () => download(item, 'vtt')),
    button(t('Remove'), () => drop(item)),
  ]),
  h('p', { class: 'soft' }, time(item.startedAt), '. ', t('The text is automatic, and may have mistakes.')),
  lines.draw(page, [
    [t('Time'), l => h('time', { datetime: l.startedAt }, new Date(l.startedAt).toLocaleTimeString(locale()))],
    [t('Speaker'), l => telephone(l.speaker)],
    [t('Text'), l => h('span', { dir: 'auto' }, l.text)],
  ], t('Nothing was recognized.')),
];

/**
 * @param {Transcript} item
 * @param {'txt' | 'vtt'} format
 */
async function download(item, format) {
  const response = await request('GET', `${path('transcripts', item.id, 'file')}?format=${format}`);
  save(await response.blob(), `${item.roomName} ${item.startedAt.slice(0, 16).replace(':', '.')}.${format}`);
  return false;
}

/** @param {Transcript} item */
async function drop(item) {
  if (!await ask(t('Remove this transcript?'), t('Nobody can read it any more. This cannot be undone.'), t('Remove'), true)) return false;
  await remove(path('transcripts', item.id));
  toast(t('Removed the transcript.'));
  location.hash = '#/transcripts';
  return false;
}
