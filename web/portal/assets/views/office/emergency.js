// An office's front desk and locations, for emergency calls.

import { edit } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table } from '../../dom.js';
import { checkbox, editObject, filled, list, section, text } from '../../editor.js';
import { FieldError } from '../../fielderrors.js';
import { t } from '../../i18n.js';
import { facts, panel } from '../../parts.js';
import { localName } from '../../usernames.js';
import { actions, pair } from '../pricing/common.js';
import { mayChange } from './frame.js';

/** @typedef {import('../../editor.js').Values} Location as the API has it, with its name */
/** @typedef {{routed?: boolean, frontDesk?: string[], locations?: Record<string, Location>, warnings?: string[]}} Emergency */

const part = { maxlength: 100 }, needed = { ...part, required: true };

const fields = [
  text(t('Name'), 'name', { required: true, maxlength: 64 }),
  pair(text(t('Street'), 'street', needed), text(t('House number'), 'houseNumber', part)),
  pair(text(t('Floor'), 'floor', part), text(t('Room'), 'room', part)),
  pair(text(t('Postcode'), 'postcode', part), text(t('City'), 'city', needed)),
  pair(text(t('State|region'), 'state', part),
    text(t('Country'), 'country', { required: true, pattern: '[A-Za-z]{2}', placeholder: t('Such as DE'),
      title: t('Enter the two letters of a country, such as DE or US.') })),
  text(t('Callback number'), 'number',
    { type: 'tel', says: t('An access number that is registered for this address. Empty: the caller’s.') }),
  list(t('For phones in these networks'), 'networks', { says: t('Their public addresses, such as 192.0.2.0/24.') }),
  list(t('For the phones of these users'), 'users', { says: t('With networks too, a phone must match both.') }),
  checkbox(t('For all phones that match no location'), 'default'),
  text(t('Coordinates'), 'point',
    { placeholder: t('Such as 48.1374, 11.5755'), says: t('Latitude and longitude, as a map copies them.') }),
  section(t('Registered with the carrier'),
    pair(text(t('Location id'), 'locationId', { maxlength: 210 }), text(t('Endpoint id'), 'endpointId', { maxlength: 64 }))),
];

/** @param {string} point as typed; it may be empty */
function coordinatesOf(point) {
  if (!point) return undefined;
  const [, latitude, longitude] = /^([-+]?\d+(?:\.\d+)?)(?:\s*[,;]\s*|\s+)([-+]?\d+(?:\.\d+)?)$/.exec(point) ?? [];
  if (!latitude || !point.includes('.')) {
    throw new FieldError('point', t('Write the coordinates with decimal points, such as 41.8781, -87.6298.'));
  }
  return { latitude: Number(latitude), longitude: Number(longitude) };
}

/** @type {(separator: string, ...parts: unknown[]) => string} */
const joined = (separator, ...parts) => parts.filter(Boolean).join(separator);

/** @param {Location} l */
const addressOf = l => joined(', ', joined(' ', l.street, l.houseNumber),
  l.floor && t('floor {floor}', { floor: l.floor }), l.room && t('room {room}', { room: l.room }),
  joined(' ', l.postcode, l.city), joined(' ', l.state, l.country));

/** @type {(office: string, all: Location[], old?: Location) => Promise<void>} */
async function changeLocation(office, all, old) {
  const save = (/** @type {Location} */ { name, point, ...values }) => {
    if (all.some(l => l !== old && l.name === name)) throw new FieldError('name', t('Another location has this name.'));
    const location = { ...filled(values), coordinates: coordinatesOf(point) };
    return edit(office, { emergency: { locations: { [name]: location }, removeLocations: old && [old.name] } });
  };
  if (await editObject(old ? old.name : t('New location'), fields, old ?? { default: all.length === 0 }, save)) toast(t('Saved.'));
}

/** @type {(office: string, name: string) => Promise<void>} */
async function removeLocation(office, name) {
  const question = t('Remove {name}?', { name });
  if (!await ask(question, t('Emergency calls from there no longer carry this address.'), t('Remove'), true)) return;
  await edit(office, { emergency: { removeLocations: [name] } });
  toast(t('Removed {name}.', { name }));
}

/** @type {(office: string, frontDesk: string[]) => Promise<void>} */
async function changeFrontDesk(office, frontDesk) {
  const users = list(t('Usernames'), 'frontDesk', { says: t('They get a message, and an e-mail, about each emergency call.') });
  if (await editObject(t('Front desk'), [users], { frontDesk }, emergency => edit(office, { emergency }))) toast(t('Saved.'));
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
    [t('Location'), l => l.name],
    [t('Address'), l => joined('; ', addressOf(l), l.point, l.locationId && `id ${l.locationId}`)],
    [t('Callback number'), l => l.number],
    [t('Phones'), l => joined('; ', l.networks?.join(', '), l.users?.map(localName).join(', '), l.default && t('all others')) ||
      t('Softphones that choose it')],
    ['', l => mayChange() && h('div', { class: 'actions end' },
      button(t('Change location'), () => changeLocation(office, all, l)), button(t('Remove'), () => removeLocation(office, l.name)))],
  ];
  return panel(t('Emergency calls'),
    facts([
      [t('State'), routed ? t('They go to a carrier.')
        : t('They do not connect, so keep another phone for them. The operator can add a route.')],
      [t('Front desk'), frontDesk.map(localName).join(', ') || t('Nobody is notified.')],
    ]),
    warnings.length > 0 && h('p', { class: 'warn' }, warnings.join(' ')),
    table('', columns, all, t('Without a location, an emergency call carries no address.')),
    mayChange() && actions(button(t('New location'), () => changeLocation(office, all)),
      button(t('Set the front desk'), () => changeFrontDesk(office, frontDesk.map(localName)))));
}
