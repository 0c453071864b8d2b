// An office's front desk and locations, for emergency calls.

import { edit } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table } from '../../dom.js';
import { checkbox, editObject, filled, list, section, text } from '../../editor.js';
import { facts, panel } from '../../parts.js';
import { localName } from '../../usernames.js';
import { actions, pair } from '../pricing/common.js';
import { mayChange } from './frame.js';

/** @typedef {import('../../editor.js').Values} Location as the API has it, with its name */
/** @typedef {{routed?: boolean, frontDesk?: string[], locations?: Record<string, Location>, warnings?: string[]}} Emergency */

const part = { maxlength: 100 }, needed = { ...part, required: true };

const fields = [
  text('Name', 'name', { required: true, maxlength: 64 }),
  pair(text('Street', 'street', needed), text('House number', 'houseNumber', part)),
  pair(text('Floor', 'floor', part), text('Room', 'room', part)),
  pair(text('Postcode', 'postcode', part), text('City', 'city', needed)),
  pair(text('State', 'state', part), text('Country', 'country', { required: true, pattern: '[A-Za-z]{2}', placeholder: 'Such as DE' })),
  text('Callback number', 'number', { type: 'tel', says: 'An access number that is registered for this address. Empty: the caller’s.' }),
  list('For phones in these networks', 'networks', { says: 'Their public addresses, such as 192.0.2.0/24.' }),
  list('For the phones of these users', 'users', { says: 'With networks too, a phone must match both.' }),
  checkbox('For all phones that match no location', 'default'),
  text('Coordinates', 'point', { placeholder: 'Such as 48.1374, 11.5755', says: 'Latitude and longitude, as a map copies them.' }),
  section('Registered with the carrier',
    pair(text('Location id', 'locationId', { maxlength: 210 }), text('Endpoint id', 'endpointId', { maxlength: 64 }))),
];

/** @param {string} point as typed; it may be empty */
function coordinatesOf(point) {
  if (!point) return undefined;
  const [, latitude, longitude] = /^([-+]?\d+(?:\.\d+)?)(?:\s*[,;]\s*|\s+)([-+]?\d+(?:\.\d+)?)$/.exec(point) ?? [];
  if (!latitude || !point.includes('.')) throw new Error('Write the coordinates with decimal points, such as 41.8781, -87.6298.');
  return { latitude: Number(latitude), longitude: Number(longitude) };
}

/** @type {(separator: string, ...parts: unknown[]) => string} */
const joined = (separator, ...parts) => parts.filter(Boolean).join(separator);

/** @param {Location} l */
const addressOf = l => joined(', ', joined(' ', l.street, l.houseNumber), l.floor && `floor ${l.floor}`, l.room && `room ${l.room}`,
  joined(' ', l.postcode, l.city), joined(' ', l.state, l.country));

/** @type {(office: string, all: Location[], old?: Location) => Promise<void>} */
async function changeLocation(office, all, old) {
  const save = (/** @type {Location} */ { name, point, ...values }) => {
    if (all.some(l => l !== old && l.name === name)) throw new Error('Another location has this name.');
    const location = { ...filled(values), coordinates: coordinatesOf(point) };
    return edit(office, { emergency: { locations: { [name]: location }, removeLocations: old && [old.name] } });
  };
  if (await editObject(old ? old.name : 'New location', fields, old ?? { default: all.length === 0 }, save)) toast('Saved.');
}

/** @type {(office: string, name: string) => Promise<void>} */
async function removeLocation(office, name) {
  if (!await ask(`Remove ${name}?`, 'Emergency calls from there no longer carry this address.', 'Remove', true)) return;
  await edit(office, { emergency: { removeLocations: [name] } });
  toast(`Removed ${name}.`);
}

/** @type {(office: string, frontDesk: string[]) => Promise<void>} */
async function changeFrontDesk(office, frontDesk) {
  const users = list('Usernames', 'frontDesk', { says: 'They get a message, and an e-mail, about each emergency call.' });
  if (await editObject('Front desk', [users], { frontDesk }, emergency => edit(office, { emergency }))) toast('Saved.');
}

/**
 * @param {string} office its address in the API
 * @param {Emergency} settings
 */
export function emergencyPanel(office, { routed, frontDesk = [], locations = {}, warnings = [] } = {}) {
  const all = Object.entries(locations).map(([name, l]) =>
    ({ ...l, name, point: l.coordinates && `${l.coordinates.latitude}, ${l.coordinates.longitude}` }));
  /** @type {import('../../listing.js').Column<Location>[]} */
  const columns = [
    ['Location', l => l.name],
    ['Address', l => joined('; ', addressOf(l), l.point, l.locationId && `id ${l.locationId}`)],
    ['Callback number', l => l.number],
    ['Phones', l => joined('; ', l.networks?.join(', '), l.users?.map(localName).join(', '), l.default && 'all others') ||
      'Softphones that choose it'],
    ['', l => mayChange() && h('div', { class: 'actions end' },
      button('Change location', () => changeLocation(office, all, l)), button('Remove', () => removeLocation(office, l.name)))],
  ];
  return panel('Emergency calls',
    facts([
      ['State', routed ? 'They go to a carrier.' : 'They do not connect, so keep another phone for them. The operator can add a route.'],
      ['Front desk', frontDesk.map(localName).join(', ') || 'Nobody is notified.'],
    ]),
    warnings.length > 0 && h('p', { class: 'warn' }, warnings.join(' ')),
    table('', columns, all, 'Without a location, an emergency call carries no address.'),
    mayChange() && actions(button('New location', () => changeLocation(office, all)),
      button('Set the front desk', () => changeFrontDesk(office, frontDesk.map(localName)))));
}
