// Removing a participant from a conference, and the list of those who are kept out.

import { edit, path, remove } from '../api.js';
import { dialog } from '../dialogs.js';
import { button, h, table } from '../dom.js';
import { tick } from '../forms.js';
import { t } from '../i18n.js';
import { panel } from '../parts.js';

/**
 * @typedef {{participantId: string, caller: string, unrecognizable?: boolean}} Ban
 * @typedef {{id: string, twoParty?: boolean, lobby?: boolean, bans?: Ban[]}} Conference
 */

/**
 * @param {Conference} c
 * @param {{id: string}} member
 * @param {string} name
 */
export async function askToRemove(c, member, name) {
  const fields = [
    h('p', null, t('The participant’s call ends.')),
    !c.twoParty && tick(t('Keep out until the conference ends'), 'ban', true, {
      says: t('Blocks this browser or number, also for colleagues who share it. Other devices and the moderator’s code still get in.'),
    }),
    !c.twoParty && !c.lobby && tick(t('Turn lobby on'), 'lobby', false, { says: t('New guests wait until they are admitted') }),
  ].filter(Boolean);
  return await dialog(t('Remove {name}?', { name }), fields, t('Remove'), true, async (/** @type {FormData} */ data) => {
    if (data.has('lobby')) await edit(path('conferences', c.id), { lobby: true });
    await remove(path('participants', member.id) + (data.has('ban') ? '?ban=true' : ''));
  }) !== null;
}

/**
 * @param {Conference} c
 * @param {boolean} mayLift
 * @param {(ban: Ban) => string} name
 */
export function bansPanel(c, mayLift, name) {
  /** @param {Ban} ban */
  const action = ban => ban.unrecognizable ? t('This person cannot be recognized, and can return. Use the lobby.')
    : mayLift && h('div', { class: 'actions' },
      button(t('Allow back'), () => remove(path('conferences', c.id, 'bans', ban.participantId))));
  const rows = c.bans?.map(ban => ({ ...ban, id: ban.participantId }));
  return rows && panel(t('Removed participants'), table('', [[t('Name'), name], ['', action]], rows, ''));
}
