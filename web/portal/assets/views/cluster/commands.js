// The admin commands of the cluster's overview and of a site's page.

import { path, post, put, remove } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { editObject, integer, select } from '../../editor.js';
import { count } from '../../words.js';

export async function acknowledge() {
  const effect = 'First repeat the changes that were lost, such as blocks and revoked tokens. The alarm does not come back.';
  if (!await ask('Acknowledge the lost changes?', effect, 'Acknowledge', true)) return false;
  await post('/cluster/alarms/acknowledge');
}

/** @param {string} node */
export async function removeNode(node) {
  const effect = 'Do this only if the node is permanently lost. It loses its Raft vote, and its open calls are charged up to its ' +
    'last heartbeat. It must have been silent for two minutes.';
  if (!await ask(`Remove ${node}?`, effect, 'Remove', true)) return false;
  const { stays } = await remove(path('nodes', node));
  toast(`Removed ${node}, and charged ${count(stays, 'open call')}.`);
}

/** @param {{site: string, mode?: string}} site */
export async function overrideProbes({ site, mode }) {
  const field = select('Treat the site as', 'mode', [['auto', 'Automatic: as the probes find it'], ['up', 'Up'], ['down', 'Down']],
    { says: 'Applies to the nodes of the site that serves this portal. If down, their callers get local conferences for its rooms.' });
  await editObject(`Reachability of ${site}`, [field], { mode: mode || 'auto' }, values => put(path('sites', site, 'verdict'), values));
}

/**
 * drainOptions asks where a site's rooms go and when its calls end. The result is undefined if the user cancels.
 * @param {string} site
 * @param {string[]} others the other sites
 */
export function drainOptions(site, others) {
  /** @type {[string, string][]} */
  const targets = [['', 'Its standby site, or the largest'], ...others.map(name => /** @type {[string, string]} */ ([name, name]))];
  const fields = [
    others.length > 0 && select('Move its rooms to', 'to', targets),
    integer('End remaining calls after (minutes)', 'minutes', { max: 7 * 24 * 60, says: 'Leave it empty to wait until they hang up.' }),
  ];
  return editObject(`Drain ${site}`, fields, { to: '' }, async ({ to, minutes }) => ({ to, withinSeconds: minutes * 60 }), 'Preview');
}
