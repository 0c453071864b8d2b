// The routes, which choose the carriers for a number.

import { path, post } from '../../api.js';
import { toast } from '../../dialogs.js';
import { button, h, table } from '../../dom.js';
import { checkbox, editObject, filled, integer, picker, removeObject, section, text } from '../../editor.js';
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

async function addRoute() {
  const fields = [
    picker('Carrier', 'carrier', { path: '/carriers' }, { required: true }),
    text('Prefix', 'prefix', { type: 'tel', maxlength: 64, placeholder: 'All numbers', says: 'With the country code, such as +49.' }),
    pair(
      integer('Priority', 'priority', { max: 1000, placeholder: '0', says: 'Lower values are tried first.' }),
      integer('Weight', 'weight', { min: 1, max: 1000, placeholder: '1', says: 'Its share among equal routes.' })),
    section('Only at certain times',
      text('Days and times', 'when', { maxlength: 64, says: 'Such as mon-fri 08:00-18:00.' }), zoneField('Time zone')),
  ];
  if (await editObject('New route', fields, {}, values => post('/routes', filled(values)), 'Add')) toast('Added the route.');
}

/** @param {'emergency' | 'short'} kind */
async function addShortRoute(kind) {
  const emergency = kind === 'emergency';
  const fields = [
    picker('Carrier', 'carrier', { path: '/carriers' }, { required: true }),
    text('Number', 'prefix', { pattern: '[0-9]{2,6}', required: !emergency,
      says: emergency ? 'Empty: all emergency numbers of the country.' : 'Such as 116117. Tariffs need a rate for short numbers.' }),
    emergency && text('Only for phones in', 'country', { pattern: '[A-Za-z]{2}', says: 'A country, such as DE. Empty: all phones.' }),
    emergency && checkbox('Send the phone’s location (PIDF-LO)', 'pidfLo', { says: 'Otherwise the carrier goes by the caller ID.' }),
    emergency && checkbox('Send location ids', 'locationIds', { says: 'For a carrier with which the addresses are registered.' }),
    integer('Priority', 'priority', { max: 1000, placeholder: '0', says: 'Lower values are tried first.' }),
  ];
  const title = emergency ? 'New emergency route' : 'New short number';
  if (await editObject(title, fields, {}, values => post('/routes', filled({ ...values, kind })), 'Add')) toast('Added the route.');
}

/** @param {Route} r */
const removeRoute = r => removeObject('the route', path('routes', r.id),
  `It sends calls to ${numbers(r).toLowerCase()} through ${r.carrier}. Active calls continue.`);
