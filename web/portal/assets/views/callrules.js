// Call rules, which decide whether an inbound call is trusted, challenged or refused: #/call-rules.

import { edit, get, path, post } from '../api.js';
import { toast } from '../dialogs.js';
import { button, table, word } from '../dom.js';
import { editObject, filled, integer, removeObject, select, text } from '../editor.js';
import { finder, head, link } from '../parts.js';
import { actions, formAtNew, networkTabs, tabs } from './pricing/common.js';

/** @typedef {{id: string, position: number, source?: string, transport?: string, called?: string, action: string}} Rule */

export const every = 0;

export const open = formAtNew(add);

/** @returns {Promise<Rule[]>} in the order of their positions */
export const load = async () => (await get('/call-rules')).items;

/** @type {Record<string, string>} */
const actionLabels = { trust: 'Trust', digest: 'Ask for a SIP password', refuse: 'Refuse' };

/** @type {Record<string, string>} */
const transports = {
  '': 'Any', udp: 'UDP', tcp: 'TCP', tls: 'TLS', mtls: 'TLS with a client certificate', ws: 'WebSocket', wss: 'Secure WebSocket',
};

/** @type {import('../listing.js').Column<Rule>[]} */
const columns = [
  ['Action', r => word(actionLabels[r.action], { trust: 'good', refuse: 'bad' }[r.action])],
  ['Source', r => r.source ?? 'Any'],
  ['Transport', r => transports[r.transport ?? '']],
  ['Called number', r => r.called ?? 'Any'],
  ['Position', r => r.position, 'number'],
  ['', r => actions(button('Edit', () => change(r)), button('Remove', () => drop(r)))],
];

/** @param {Rule[]} rules */
export const draw = rules => [
  head('Call rules', button('New rule', () => add(), { class: 'main' })),
  tabs('/call-rules', networkTabs),
  rules.length > 10 && finder('Search rules', 'tbody tr'),
  table('The first rule that matches an inbound call decides. A call that matches none is refused.', columns, rules,
    ['Call rules decide who may call in. Without one, all calls are refused. ', link('/call-rules/new', 'Add a rule'),
      ' that trusts your carrier’s addresses, and one that asks phones for their password.']),
];

const sourceField = text('Source', 'source', { maxlength: 64, placeholder: 'Any address', autocomplete: 'off',
  says: 'An IP address or a network, such as 192.0.2.0/24. Trusting any address admits everybody.' });

/** @type {import('../editor.js').Field[]} */
const fields = [
  select('Action', 'action', Object.entries(actionLabels), { says: 'Trust your carriers and gateways. Ask phones for their password.' }),
  { draw: sourceField.draw, read: form => ({ source: network(sourceField.read(form).source) }) },
  select('Transport', 'transport', Object.entries(transports), { says: 'Trust covers WebSockets only if you choose them here.' }),
  text('Called number', 'called', { maxlength: 255, placeholder: 'Any', says: '* stands for any characters and ? for one, as in 4989*.' }),
  integer('Position', 'position', { required: true, min: -1e9, max: 1e9, says: 'Rules with lower positions are tried first.' }),
];

/**
 * network writes a single address in CIDR form.
 * @param {string} source
 */
function network(source) {
  if (source === '' || source.includes('/')) return source;
  return source + (source.includes(':') ? '/128' : '/32');
}

/**
 * nextPosition suggests a free position at the end, but before a rule for all calls, which would hide the new one.
 * @param {Rule[]} rules
 */
function nextPosition(rules) {
  const catchAll = rules.find(r => !r.source && !r.transport && !r.called);
  if (!catchAll) return (rules.at(-1)?.position ?? 0) + 10;
  const taken = new Set(rules.map(r => r.position));
  let position = catchAll.position;
  while (taken.has(position)) position--;
  return position;
}

/** @param {string} [transport] */
async function add(transport) {
  const initial = { action: 'digest', transport, position: String(nextPosition(await load())) };
  const save = (/** @type {import('../editor.js').Values} */ v) => post('/call-rules', { ...filled(v), position: v.position });
  if (await editObject('New rule', fields, initial, save, 'Add')) toast('Added the rule.');
}

/** @param {Rule} r */
async function change(r) {
  const initial = { ...r, position: String(r.position) }; // or 0 would be shown as empty
  if (await editObject('Edit rule', fields, initial, values => edit(path('call-rules', r.id), values))) toast('Saved.');
}

/** @param {Rule} r */
const drop = r => removeObject(`the rule at position ${r.position}`, path('call-rules', r.id),
  'The following rules then decide about its calls. Active calls continue.');
