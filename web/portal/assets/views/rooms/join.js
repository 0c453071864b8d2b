// The Join button of a room.

import { me, path, post } from '../../api.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';

/** @typedef {{id: string, name: string}} Room */

/**
 * joinButton opens the room in a new tab: for managers as a moderator, and for read-only users with a field for the access code.
 * @param {Room} room
 * @param {string} [className]
 */
export function joinButton(room, className) {
  const label = t('Join {name}', { name: room.name });
  if (me.role !== 'readonly') return button(t('Join'), () => join(() => room), { class: className, 'aria-label': label });
  return h('a', { href: path('join', room.id), target: '_blank', class: `button ${className ?? ''}`, 'aria-label': label }, t('Join'));
}

/** @param {() => Room | Promise<Room>} findRoom */
export async function join(findRoom) {
  const tab = window.open(); // browsers allow this only during the click
  try {
    const room = await findRoom();
    const name = me.kind === 'person' ? [...me.name].slice(0, 50).join('') : undefined;
    const link = await post(path('rooms', room.id, 'links'), { role: 'host', name });
    (tab ?? window).location.href = new URL(link.path, location.href).href;
  } catch (e) {
    tab?.close();
    throw e;
  }
  return false;
}
