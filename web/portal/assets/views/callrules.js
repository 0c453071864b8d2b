// Call rules, which decide whether an inbound call is trusted, challenged or refused: #/call-rules.

import { edit, get, path, post } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, table, word } from '../dom.js';
import { editObject, filled, removeObject } from '../editor.js';
import { finder, head, link } from '../parts.js';
import { tables } from '../tables.js';
import { actions, formAtNew, networkTabs, tabs } from './pricing/common.js';

/** @typedef {{id: string, position: number, source?: string, transport?: string, called?: string, action: string}} Rule */
/** @typedef {import('../editor.js').Values} Values */

export const every = 0;

export const open = formAtNew(add);

/** @returns {Promise<Rule[]>} in the order of their positions */
export const load = async () => (await get('/call-rules')).items;

/** @type {(field: string) => Record<string, string>} */
const choicesOf = field => Object.fromEntries(tables['call-rules'].find(i => i.path === field)?.choices ?? []);

const actionLabels = choicesOf('action'), transports = choicesOf('transport');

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

/** @type {Record<string, import('../catalogue.js').Changes>} */
const attributes = { source: { placeholder: 'Any address', autocomplete: 'off' }, called: { placeholder: 'Any' } };

const fields = inputsOf('call-rules').section('settings', i => attributes[i.path]);

/** @type {(values: Values) => Values} */
const request = values => ({ ...values, source: network(values.source) });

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
  const save = (/** @type {Values} */ v) => post('/call-rules', { ...filled(request(v)), position: v.position });
  if (await editObject('New rule', fields, initial, save, 'Add')) toast('Added the rule.');
}

/** @param {Rule} r */
async function change(r) {
  const initial = { ...r, position: String(r.position) }; // or 0 would be shown as empty
  if (await editObject('Edit rule', fields, initial, values => edit(path('call-rules', r.id), request(values)))) toast('Saved.');
}

/** @param {Rule} r */
const drop = r => removeObject(`the rule at position ${r.position}`, path('call-rules', r.id),
  'The following rules then decide about its calls. Active calls continue.');
