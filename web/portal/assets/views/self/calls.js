// A SIP user's own call history.

import { get } from '../../api.js';
import { button, h, table, time, word } from '../../dom.js';
import { head } from '../../parts.js';
import { span, telephone } from '../../words.js';
import { ownPath } from './user.js';

/**
 * @typedef {object} Call
 * @property {'incoming' | 'outgoing'} direction
 * @property {string} [party]
 * @property {string} [partyName]
 * @property {string} startedAt
 * @property {'answered' | 'unanswered' | 'in-progress'} outcome
 * @property {number} durationSeconds
 */

export const every = 0; // each load searches the customer's calls

/** @returns {Promise<Call[]>} */
export const load = async () => (await get(await ownPath('calls'))).items;

/** @param {Call} call */
function drawParty({ party, partyName }) {
  if (!party) return 'Unknown number';
  const shown = telephone(party);
  if (/[\s:]/.test(party)) return shown; // a room or a SIP address cannot be dialled like this
  return h('a', { href: '/phone/#call=' + encodeURIComponent(shown), target: '_blank', title: 'Call from the browser' }, partyName ?? shown);
}

/** @param {Call} call */
function drawKind({ direction, outcome }) {
  if (direction === 'outgoing') return 'Outgoing';
  return outcome === 'unanswered' ? word('Missed', 'bad') : 'Incoming';
}

/** @param {Call} call */
function drawDuration({ direction, outcome, durationSeconds }) {
  if (outcome === 'unanswered') return direction === 'outgoing' ? 'Not answered' : '';
  return outcome === 'answered' ? span(durationSeconds) : word('In progress', 'good');
}

/** @type {import('../../listing.js').Column<Call>[]} */
const columns = [['Name or number', drawParty], ['Type', drawKind], ['Time', call => time(call.startedAt)], ['Duration', drawDuration]];

/** @param {Call[]} calls */
export const draw = calls => [
  head('Call history', button('Refresh', () => true)),
  table('Your latest calls, of up to 30 days', columns, calls, 'Your phones have not rung or made a call in the last 30 days.'),
];
