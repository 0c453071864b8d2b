// The devices of a SIP user: phones that set themselves up from a URL.

import { edit, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { variants } from '../../choices.js';
import { ask, toast } from '../../dialogs.js';
import { button, h, table, word } from '../../dom.js';
import { editObject, removeObject } from '../../editor.js';
import { t } from '../../i18n.js';
import { panel } from '../../parts.js';
import { qrCode } from '../../qrcode.js';
import { showSecret } from '../secret.js';
import { mayChange } from './frame.js';

/** @typedef {import('./userform.js').User} User */
/** @typedef {{id: string, name: string, sipUser: string, vendor: string, timeZone?: string, keys?: string[], login?: string}} Device */

const inputs = inputsOf('devices');

/** @type {Record<string, {text: string, says: string, how: string}>} */
const vendors = {
  yealink: { text: 'Yealink', says: t('Desk phones of the T series.'),
    how: t('On the phone’s web page, enter this as the server URL under Settings → Auto Provision.') },
  snom: { text: 'Snom', says: t('Desk phones of the D series.'),
    how: t('On the phone’s web page, enter this as the setting URL under Advanced → Update.') },
  grandstream: { text: 'Grandstream', says: t('Desk phones of the GRP261x series.'),
    how: t('On the phone’s web page, choose HTTPS under Upgrade and Provisioning.') + ' ' +
      t('Enter this without https:// as the config server path.') },
  linphone: { text: 'Linphone', says: t('The app for mobiles and computers.'),
    how: t('In Linphone’s assistant, scan this code, or enter the URL as the remote configuration.') },
};

const settingsOf = (/** @type {string} */ vendor) => vendor === 'linphone' ? [] : inputs.section('desk');

const devicePath = (/** @type {Device} */ device) => path('sip-users', device.sipUser, 'devices', device.id);

/** @param {Device & {url: string, qr?: string[]}} setup */
const showURL = setup => showSecret(t('Set up {name}', { name: setup.name }),
  vendors[setup.vendor].how + ' ' + t('Whoever has the URL can call as this user.'),
  setup.url, setup.qr && qrCode(setup.qr, t('QR code of the URL below')));

/** @param {User} user */
async function addDevice(user) {
  const vendor = variants(t('Vendor'), 'vendor',
    Object.entries(vendors).map(([value, v]) => ({ ...v, value, fields: settingsOf(value) })));
  const setup = await editObject(t('New device'), [inputs.one('name'), vendor],
    { timeZone: Intl.DateTimeFormat().resolvedOptions().timeZone },
    values => post(path('sip-users', user.username, 'devices'), values), t('Add device'));
  if (setup) await showURL(setup);
}

/** @param {Device} device */
async function editDevice(device) {
  const fields = [inputs.one('name'), ...settingsOf(device.vendor)];
  if (await editObject(t('Edit {name}', { name: device.name }), fields, device, values => edit(devicePath(device), values))) {
    toast(t('Saved. The phone fetches its settings when it restarts.'));
  }
}

/** @param {Device} device */
async function resetDevice(device) {
  const question = t('Give {name} a new URL?', { name: device.name });
  if (await ask(question, t('The phone cannot call or ring until it has the new one.'), t('Replace URL'), true)) {
    await showURL(await post(devicePath(device) + '/url'));
  }
}

/** @type {import('../../listing.js').Column<Device>} */
const actionColumn = ['', device => h('div', { class: 'actions' },
  button(t('Edit device'), () => editDevice(device)),
  button(t('New URL'), () => resetDevice(device)),
  button(t('Remove device'), () => removeObject(device.name, devicePath(device),
    t('Its URL and its password stop working. The user’s other phones are not affected.')), { class: 'danger' }))];

/** @type {(user: User, device: Device) => unknown} */
function status(user, device) {
  if (!device.login) return word(t('Needs a new URL'), 'warn');
  return user.phones?.some(phone => phone.device === device.name) ? word(t('Online'), 'on') : word(t('Offline'), 'soft');
}

/** @type {(user: User, devices: Device[]) => unknown} */
export function devicesPanel(user, devices) {
  /** @type {import('../../listing.js').Column<Device>[]} */
  const columns = [
    [t('Name'), device => device.name],
    [t('Vendor'), device => vendors[device.vendor].text],
    [t('Status'), device => status(user, device)],
    [t('Lamp keys'), device => device.keys?.join(', ')],
  ];
  return !user.pbx && panel(t('Devices'),
    table('', mayChange() ? [...columns, actionColumn] : columns, devices,
      t('A device is a desk phone or an app that sets itself up from a URL or a QR code.')),
    mayChange() && h('div', { class: 'actions' }, button(t('New device'), () => addDevice(user))));
}
