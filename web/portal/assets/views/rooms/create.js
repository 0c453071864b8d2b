// Creates rooms.

import { post, Refused } from '../../api.js';
import { t } from '../../i18n.js';

/** The portal's defaults, where they differ from the API's: a meeting ends when its people are done. */
export const untilDone = { runOver: true, aloneSeconds: 600 };

/** A node of 0.2.0, which may stand behind the same address, refuses these. */
const newSettings = ['runOver', 'aloneSeconds', 'chatHistory'];

/**
 * createRoom returns the new room. One from a node of 0.2.0 lacks the new settings, and has a warning.
 * @param {Record<string, unknown>} settings
 */
export async function createRoom(settings) {
  try {
    return await post('/rooms', { ...untilDone, ...settings });
  } catch (error) {
    if (!(error instanceof Refused && error.detail.includes('body.runOver: unexpected property'))) throw error;
  }
  const room = await post('/rooms', Object.fromEntries(Object.entries(settings).filter(([name]) => !newSettings.includes(name))));
  return { ...room, warnings: [...room.warnings ?? [], t('some settings were left out during an upgrade; check them later')] };
}
