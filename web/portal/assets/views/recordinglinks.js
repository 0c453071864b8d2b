// Links by which a recording is watched without a sign-in.

import { all, path, post, remove } from '../api.js';
import { dialog } from '../dialogs.js';
import { button, h, table, time } from '../dom.js';
import { choice } from '../forms.js';
import { day } from '../words.js';
import { getFilm } from './film.js';
import { showOnce } from './office/secrets.js';

/** @typedef {{id: string, createdAt: string, until: string, url?: string, path?: string}} Link */

const lifetimes = [1, 7, 30, 90, 360].map(days => [String(days), days === 1 ? '1 day' : `${days} days`]);
const dayLength = 864e5; // ms

/** @type {(links: string, box: HTMLElement) => Promise<false>} */
async function list(links, box) {
  /** @type {import('../listing.js').Column<Link>[]} */
  const columns = [
    ['Created', l => time(l.createdAt)],
    ['Expires', l => day(l.until)],
    ['', l => h('div', { class: 'actions end' }, button('Revoke', () => remove(links + path(l.id)).then(() => list(links, box))))],
  ];
  box.replaceChildren(table('', columns, await all(links), 'This recording has no links.'));
  return false;
}

/** @param {import('./film.js').Recording} r */
export async function share(r) {
  const links = path('recordings', r.id, 'links'), existing = h('div', null);
  await list(links, existing);
  const film = await getFilm(r);
  /** @type {Link | undefined} */
  let made;
  const create = async (/** @type {FormData} */ form) => {
    made = await post(links, { until: new Date(Date.now() + Number(form.get('days')) * dayLength).toISOString() });
  };
  await dialog(`Share the recording of ${r.roomName}`, [
    h('p', null, 'Anyone with a link can watch and download it, without signing in.'),
    film.state === 'unavailable' && h('p', { class: 'bad' }, `No link can be created: ${film.detail}.`),
    choice('A new link expires after', 'days', '7', lifetimes),
    existing,
  ], 'Create link', false, create);
  if (made) {
    await showOnce('Link to the recording', `It works until ${day(made.until)}. Copy it now: it is shown only once.`,
      [['Link', made.url ?? location.origin + made.path]]);
  }
  return false;
}
