// The switchboard's recent calls, as far as the call log has them.

import { get } from '../../api.js';
import { partyName } from './rows.js';

/** @typedef {import('../switchboard/board.js').EndedCall} EndedCall */

/**
 * addLogged merges the call log into a board's recent calls. Without the database the board keeps those that it has seen itself.
 * @param {{recent: EndedCall[]}} board
 * @param {number} most
 */
export async function addLogged(board, most) {
  /** @type {import('./rows.js').Page} */
  const { items } = await get('/call-log?limit=50').catch(() => ({ items: [] }));
  const logged = items.filter(call => !['in-progress', 'blocked'].includes(call.outcome)).map(call => ({
    id: call.id, from: partyName(call.from), to: partyName(call.to),
    at: new Date(Date.parse(call.startedAt) + 1000 * (call.waitSeconds + call.talkSeconds)).toISOString(),
    seconds: call.outcome === 'answered' ? Math.max(1, call.talkSeconds) : undefined,
  }));
  const byId = new Map([...board.recent, ...logged].map(call => [call.id, call]));
  board.recent = [...byId.values()].sort((a, b) => Date.parse(b.at) - Date.parse(a.at)).slice(0, most);
}
