// The cluster's shared keys, and its revoked certificates.

import { get, post } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table, time } from '../../dom.js';
import { facts, head, panel } from '../../parts.js';
import { count } from '../../words.js';
import { tabs } from './tabs.js';

/** @typedef {{site?: string, node?: string, serial?: string, at: string}} Revocation */

/** @typedef {{cluster: string, keysSince?: string, revoked: Revocation[]}} Trust */

export const every = 0;

/** @returns {Promise<Trust>} */
export const load = () => get('/cluster/trust');

/** @type {import('../../listing.js').Column<Revocation>[]} */
const columns = [
  ['Certificates', r => r.node ? `All of node ${r.node}` : `Serial number ${r.serial}`],
  ['Site', r => r.site],
  ['Revoked', r => time(r.at)],
];

/** @param {Trust} trust */
export const draw = trust => [
  head('Cluster'),
  tabs('keys'),
  trust.cluster ? [
    panel('Shared keys',
      h('p', { class: 'soft' }, 'The nodes use them for gossip, for calls between nodes, and to sign links.'),
      facts([['Cluster', trust.cluster], ['Created', trust.keysSince && time(trust.keysSince)]]),
      button('Rotate keys', rotate)),
    panel('Revoked certificates', table('', columns, trust.revoked,
      'None. Revocations are signed on the machine that holds the cluster’s certificate authority, and then appear here.')),
  ] : h('p', { class: 'empty' }, 'This node is not part of a cluster, so it has no shared keys or node certificates.'),
];

async function rotate() {
  const effect = 'Calls are not interrupted. Join links and call links that were created with the old keys stop working.';
  if (!await ask('Rotate the shared keys?', effect, 'Rotate', true)) return false;
  toast(`${count((await post('/cluster/rotate-keys')).nodes, 'node')} received the new keys.`);
}
