// The routes, which choose the carriers for a number.

import { path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { toast } from '../../dialogs.js';
import { button, h, table } from '../../dom.js';
import { editObject, filled, removeObject, section, text } from '../../editor.js';
import { finder, panel } from '../../parts.js';
import { actions, pair, zoneField } from '../pricing/common.js';
import { explainDestination, testCall } from './checks.js';

/**
 * @typedef {{id: string, carrier: string, prefix: string, priority: number, weight: number, when?: string, zone?: string,
 *   kind?: string, country?: string, pidfLo?: boolean, locationIds?: boolean}} Route
 */

/** @param {Route} r */
function numbers(r) {
  if (!r.kind) return r.prefix ? `+${r.prefix} …` : 'All numbers';
  if (r.kind === 'short') return `Short number ${r.prefix}`;
  return [r.prefix ? `Emergency number ${r.prefix}` : 'Emergency numbers', r.country && `in ${r.country}`,
    (r.pidfLo || r.locationIds) && `with ${[r.pidfLo && 'locations', r.locationIds && 'location ids'].filter(Boolean).join(' and ')}`]
    .filter(Boolean).join(' ');
}

/** @type {import('../../listing.js').Column<Route>[]} */
const columns = [
  ['Numbers', numbers],
  ['Carrier', r => r.carrier],
  ['Priority', r => r.priority, 'number'],
  ['Weight', r => r.weight, 'number'],
  ['When', r => r.when ? `${r.when} ${r.zone ?? 'UTC'}` : 'Always'],
  ['', r => actions(button('Remove', () => removeRoute(r)))],
];

/** @param {Route[]} routes */
export const routesPanel = routes => panel('Routes',
  actions(button('New route', addRoute), button('New emergency route', () => addShortRoute('emergency')),
    button('New short number', () => addShortRoute('short')),
    button('Explain a number', explainDestination), button('Test call', () => testCall())),
  routes.length > 10 && finder('Search routes', '#routes tbody tr'),
  h('div', { id: 'routes', key: 'routes' },
    table('The longest prefix wins, then the lowest priority value, then the lowest cost.', columns, routes,
      'A route sends the calls to a prefix through a carrier. Without one, no outbound call can be made.')));

const inputs = inputsOf('routes');
const priorityField = inputs.one('priority', { placeholder: '0' });

async function addRoute() {
  const fields = [
    inputs.one('carrier'),
    ...inputs.section('match', i => i.path === 'prefix' && { placeholder: 'All numbers' }),
    pair(priorityField, inputs.one('weight', { placeholder: '1' })),
    section('Only at certain times', ...inputs.section('times'), zoneField('Time zone')),
  ];
  if (await editObject('New route', fields, {}, values => post('/routes', filled(values)), 'Add')) toast('Added the route.');
}

/** @param {'emergency' | 'short'} kind */
async function addShortRoute(kind) {
  const emergency = kind === 'emergency';
  const fields = [
    inputs.one('carrier'),
    text('Number', 'prefix', { pattern: '[0-9]{2,6}', required: !emergency,
      says: emergency ? 'Empty: all emergency numbers of the country.' : 'Such as 116117. Tariffs need a rate for short numbers.' }),
    ...emergency ? inputs.section('emergency', i => i.path === 'country' && { pattern: '[A-Za-z]{2}' }) : [],
    priorityField,
  ];
  const title = emergency ? 'New emergency route' : 'New short number';
  if (await editObject(title, fields, {}, values => post('/routes', filled({ ...values, kind })), 'Add')) toast('Added the route.');
}

/** @param {Route} r */
const removeRoute = r => removeObject('the route', path('routes', r.id),
  `It sends calls to ${numbers(r).toLowerCase()} through ${r.carrier}. Active calls continue.`);
