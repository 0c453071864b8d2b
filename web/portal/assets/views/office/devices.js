// The devices of a SIP user: phones that set themselves up from a URL.

import { edit, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { variants } from '../../choices.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table, word } from '../../dom.js';
import { editObject, removeObject } from '../../editor.js';
import { panel } from '../../parts.js';
import { qrCode } from '../../qrcode.js';
import { showSecret } from '../secret.js';
import { mayChange } from './frame.js';

/** @typedef {import('./userform.js').User} User */
/** @typedef {{id: string, name: string, sipUser: string, vendor: string, timeZone?: string, keys?: string[], login?: string}} Device */

const inputs = inputsOf('devices');

/** @type {Record<string, {text: string, says: string, how: string}>} */
const vendors = {
  yealink: { text: 'Yealink', says: 'Desk phones of the T series.',
    how: 'On the phone’s web page, enter this as the server URL under Settings → Auto Provision.' },
  snom: { text: 'Snom', says: 'Desk phones of the D series.',
    how: 'On the phone’s web page, enter this as the setting URL under Advanced → Update.' },
  grandstream: { text: 'Grandstream', says: 'Desk phones of the GRP261x series.',
    how: 'On the phone’s web page, choose HTTPS under Upgrade and Provisioning, and enter this without https:// as the config server path.' },
  linphone: { text: 'Linphone', says: 'The app for mobiles and computers.',
    how: 'In Linphone’s assistant, scan this code, or enter the URL as the remote configuration.' },
};

const settingsOf = (/** @type {string} */ vendor) => vendor === 'linphone' ? [] : inputs.section('desk');

const devicePath = (/** @type {Device} */ device) => path('sip-users', device.sipUser, 'devices', device.id);

/** @param {Device & {url: string, qr?: string[]}} setup */
const showURL = setup => showSecret(`Set up ${setup.name}`, `${vendors[setup.vendor].how} Whoever has the URL can call as this user.`,
  setup.url, setup.qr && qrCode(setup.qr, 'QR code of the URL below'));

/** @param {User} user */
async function addDevice(user) {
  const vendor = variants('Vendor', 'vendor', Object.entries(vendors).map(([value, v]) => ({ ...v, value, fields: settingsOf(value) })));
  const setup = await editObject('New device', [inputs.one('name'), vendor], { timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone },
    values => post(path('sip-users', user.username, 'devices'), values), 'Add device');
  if (setup) await showURL(setup);
}

/** @param {Device} device */
async function editDevice(device) {
  const fields = [inputs.one('name'), ...settingsOf(device.vendor)];
  if (await editObject(`Edit ${device.name}`, fields, device, values => edit(devicePath(device), values))) {
    toast('Saved. The phone fetches its settings when it restarts.');
  }
}

/** @param {Device} device */
async function resetDevice(device) {
  if (await ask(`Give ${device.name} a new URL?`, 'The phone cannot call or ring until it has the new one.', 'Replace URL', true)) {
    await showURL(await post(devicePath(device) + '/url'));
  }
}

/** @type {import('../../listing.js').Column<Device>} */
const actionColumn = ['', device => h('div', { class: 'actions' },
  button('Edit device', () => editDevice(device)),
  button('New URL', () => resetDevice(device)),
  button('Remove device', () => removeObject(device.name, devicePath(device),
    'Its URL and its password stop working. The user’s other phones are not affected.'), { class: 'danger' }))];

/** @type {(user: User, device: Device) => unknown} */
function status(user, device) {
  if (!device.login) return word('Needs a new URL', 'warn');
  return user.phones?.some(phone => phone.device === device.name) ? word('Online', 'on') : word('Offline', 'soft');
}

/** @type {(user: User, devices: Device[]) => unknown} */
export function devicesPanel(user, devices) {
  /** @type {import('../../listing.js').Column<Device>[]} */
  const columns = [
    ['Name', device => device.name],
    ['Vendor', device => vendors[device.vendor].text],
    ['Status', device => status(user, device)],
    ['Lamp keys', device => device.keys?.join(', ')],
  ];
  return panel('Devices',
    table('', mayChange() ? [...columns, actionColumn] : columns, devices,
      'A device is a desk phone or an app that sets itself up from a URL or a QR code.'),
    mayChange() && h('div', { class: 'actions' }, button('New device', () => addDevice(user))));
}
