// Transcripts: the list, which is searched by what was said, and the lines of one.

import { get, me, path, remove, request } from '../api.js';
import { ask, toast } from '../dialogs.js';
import { button, h, table, time } from '../dom.js';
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

const listing = new Listing('transcripts'), lines = new Listing('lines');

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
  head('Transcripts'),
  listing.draw(data.page, columns, 'There are no transcripts. Start captions on the page of a conference, or on its meeting page.'),
];

/** @type {import('../listing.js').Column<Transcript>[]} */
const columns = [
  ['Room', t => me.role === 'readonly' ? t.roomName : link(path('transcripts', t.id), t.roomName)],
  ['Started', t => time(t.startedAt)],
  ['Duration', t => since(t.startedAt, t.endedAt)],
  ['Language', t => t.language],
];

/** @param {Transcript[]} list of one conference */
export const transcripts = list => table('', columns, list, '');

/**
 * @param {Transcript} t
 * @param {Page<Line>} page
 */
const drawLines = (t, page) => [
  head(`Transcript of ${t.roomName}`, [
    button('Download text', () => download(t, 'txt')), button('Download WebVTT', () => download(t, 'vtt')), button('Remove', () => drop(t)),
  ]),
  h('p', { class: 'soft' }, time(t.startedAt), '. The text is automatic, and may have mistakes.'),
  lines.draw(page, [
    ['Time', l => h('time', { datetime: l.startedAt }, new Date(l.startedAt).toLocaleTimeString())],
    ['Speaker', l => telephone(l.speaker)],
    ['Text', l => h('span', { dir: 'auto' }, l.text)],
  ], 'Nothing was recognized.'),
];

/**
 * @param {Transcript} t
 * @param {'txt' | 'vtt'} format
 */
async function download(t, format) {
  const response = await request('GET', `${path('transcripts', t.id, 'file')}?format=${format}`);
  save(await response.blob(), `${t.roomName} ${t.startedAt.slice(0, 16).replace(':', '.')}.${format}`);
  return false;
}

/** @param {Transcript} t */
async function drop(t) {
  if (!await ask('Remove this transcript?', 'Nobody can read it any more. This cannot be undone.', 'Remove', true)) return false;
  await remove(path('transcripts', t.id));
  toast('Removed the transcript.');
  location.hash = '#/transcripts';
  return false;
}
