// Links by which a recording is watched without a sign-in.

import { all, path, post, remove } from '../api.js';
import { dialog } from '../dialogs.js';
import { button, h, table, time } from '../dom.js';
import { t } from '../i18n.js';
import { choice } from '../forms.js';
import { day } from '../words.js';
import { getFilm } from './film.js';
import { showOnce } from './office/secrets.js';

/** @typedef {{id: string, createdAt: string, until: string, url?: string, path?: string}} Link */

const lifetimes = [1, 7, 30, 90, 360].map(days => [String(days), t('{count} days', { count: days })]);
const dayLength = 864e5; // ms

/** @type {(links: string, box: HTMLElement) => Promise<false>} */
async function list(links, box) {
  /** @type {import('../listing.js').Column<Link>[]} */
  const columns = [
    [t('Created'), l => time(l.createdAt)],
    [t('Expires'), l => day(l.until)],
    ['', l => h('div', { class: 'actions end' }, button(t('Revoke'), () => remove(links + path(l.id)).then(() => list(links, box))))],
  ];
  box.replaceChildren(table('', columns, await all(links), t('This recording has no links.')));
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
  await dialog(t('Share the recording of {name}', { name: r.roomName }), [
    h('p', null, t('Anyone with a link can watch and download it, without signing in.')),
    film.state === 'unavailable' && h('p', { class: 'bad' }, t('No link can be created: {detail}.', { detail: film.detail ?? '' })),
    choice(t('A new link expires after'), 'days', '7', lifetimes),
    existing,
  ], t('Create link'), false, create);
  if (made) {
    await showOnce(t('Link to the recording'), t('It works until {day}. Copy it now: it is shown only once.', { day: day(made.until) }),
      [[t('Link'), made.url ?? location.origin + made.path]]);
  }
  return false;
}
