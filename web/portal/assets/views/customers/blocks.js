// Blocking an account or a customer, which ends its calls.

import { edit, path, post } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { button } from '../../dom.js';
import { count } from '../../words.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {'accounts' | 'customers'} Kind */

/** @type {(kind: Kind, object: Values) => Promise<void>} */
async function block(kind, { id, name }) {
  if (!await ask(`Block ${name}?`, 'Its calls end now at all sites, and new ones are refused.', 'Block', true)) return;
  const { liveCalls, partial, emergencyCalls } = await post(path(kind, id, 'block'));
  if (liveCalls) toast(`Blocked ${name}. Not ended yet: ${count(liveCalls, 'call')}.`, true);
  else if (partial) toast(`Blocked ${name}. A node does not respond, and may still have calls.`, true);
  else if (emergencyCalls) toast(`Blocked ${name}. Its calls have ended, except emergency calls.`, true);
  else toast(`Blocked ${name}. Its calls have ended.`);
}

/** @type {(kind: Kind, object: Values) => Promise<void>} */
async function unblock(kind, { id, name }) {
  await (kind === 'accounts' ? edit(path(kind, id), { blocked: false }) : post(path(kind, id, 'unblock')));
  toast(`Unblocked ${name}.`);
}

/** @type {(kind: Kind, object: Values) => HTMLElement} */
export const blockButton = (kind, object) =>
  object.blockedBy ? button('Unblock', () => unblock(kind, object)) : button('Block', () => block(kind, object), { class: 'danger' });
