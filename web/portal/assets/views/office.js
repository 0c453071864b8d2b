// A customer's office settings, feature codes, shared speed dials and call links. An operator's address is #/office/of/CUSTOMER.

import { all, edit, get, me, path } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { button, h, table } from '../dom.js';
import { editObject } from '../editor.js';
import { facts, head, panel } from '../parts.js';
import { choice, field } from '../forms.js';
import { dialog, toast } from '../dialogs.js';
import { count } from '../words.js';
import { changeSpeedDials, speedDialTable } from './forwarding.js';
import { callLinkTable, createCallLink, revokeCallLinks } from './office/calllinks.js';
import { emergencyPanel } from './office/emergency.js';
import { chooseCustomer, emptyList, isOperator, mayChange, officeTabs, tabs } from './office/frame.js';

/**
 * @typedef {object} Code
 * @property {string} feature
 * @property {string} label
 * @property {string} code empty if the feature is off
 * @property {string} default
 * @property {boolean} custom
 * @property {'none' | 'slot' | 'required' | 'optional'} argument
 */

/**
 * @typedef {object} Office
 * @property {string} customerId
 * @property {string} customerName
 * @property {boolean} voiceMail
 * @property {boolean} intercom
 * @property {number} ringSeconds
 * @property {number} parkSeconds
 * @property {Code[]} codes
 * @property {import('./office/emergency.js').Emergency} [emergency]
 * @property {Record<string, string>} speedDials
 * @property {import('./office/calllinks.js').CallLink[]} callLinks
 */

export const every = 0;

/** @param {string} customer */
const address = customer => path('customers', customer, 'office');

/**
 * @param {string[]} rest the customer is last; the released address has no "of"
 * @returns {Promise<Office | undefined>} undefined until an operator has chosen a customer
 */
export async function load(...rest) {
  const customer = rest.at(-1) || me.customerId || (await get('/session')).customerId; // the first page loads before me is complete
  if (!customer) return undefined;
  const [office, callLinks] = await Promise.all([get(address(customer)), all(path('customers', customer, 'call-links'))]);
  return { ...office, callLinks };
}

/** @param {Office} office */
async function changeSettings(office) {
  const fields = inputsOf('office').section('settings', i => i.kind === 'duration' && { min: 1 });
  if (await editObject('Office settings', fields, office, values => edit(address(office.customerId), values))) toast('Saved.');
}

/**
 * @param {Office} office
 * @param {Code} c
 */
async function changeCode(office, c) {
  const kinds = [['default', `the default code, ${c.default}`], ['custom', 'the code below'], ['off', 'no code: it is turned off']];
  const fields = [
    choice('Phones dial', 'kind', !c.custom ? 'default' : c.code ? 'custom' : 'off', kinds),
    field('Code', 'code', c.custom ? c.code : '', {
      pattern: '[0-9*#]{1,5}', says: 'Up to five of the keys 0 to 9, * and #.',
      oninput: (/** @type {{target: {form: HTMLFormElement}}} */ { target }) => { target.form.kind.value = 'custom'; return false; },
    }),
  ];
  const save = (/** @type {FormData} */ form) => {
    const code = form.get('kind') === 'custom' ? form.get('code') : form.get('kind');
    if (!code) throw new Error('Enter a code.');
    return edit(address(office.customerId), { codes: { [c.feature]: code } });
  };
  if (await dialog(c.label, fields, 'Save', false, save)) toast('Saved.');
}

const hints = { none: '', slot: ' and a digit from 1 to 9', required: ' and a number', optional: ', with or without a number' };

/** @param {Office | undefined} office */
export function draw(office) {
  if (!office) {
    return [head('Office settings'), tabs(officeTabs, 'office'), h('p', { class: 'empty' }, emptyList(
      'Each customer has its own voice mail setting, ring time, speed dials, feature codes and call links.',
      button('Choose a customer', () => chooseCustomer('office'))))];
  }
  const edits = mayChange(), { customerId } = office;
  const actions = (/** @type {unknown[]} */ ...buttons) => edits && h('div', { class: 'actions' }, buttons);
  return [
    head(`Office settings of ${office.customerName}`, edits && button('Edit', () => changeSettings(office), { class: 'main' })),
    tabs(officeTabs, 'office', isOperator() ? { id: customerId, name: office.customerName } : undefined),
    panel('Calls', facts([
      ['Voice mail', office.voiceMail ? 'On' : 'Off'],
      ['Intercom', office.intercom ? 'Allowed' : 'Off'],
      ['Ring time', count(office.ringSeconds, 'second')],
      ['Park time', count(office.parkSeconds, 'second')],
    ])),
    emergencyPanel(address(customerId), office.emergency),
    edits && panel('Call links',
      h('p', { class: 'soft' }, 'With a call link, the visitors of your web site call a user, a group or a number from their browser.'),
      callLinkTable(customerId, office.callLinks),
      actions(button('New call link', () => createCallLink(office)), button('Revoke all links', () => revokeCallLinks(customerId)))),
    panel('Shared speed dials', speedDialTable(office.speedDials),
      actions(button('Edit speed dials', () => changeSpeedDials('Shared speed dials', address(customerId))))),
    panel('Feature codes', table('', [
      ['Feature', (/** @type {Code} */ c) => c.label],
      ['Code', (/** @type {Code} */ c) => c.code ? c.code + hints[c.argument] : c.custom ? 'off' : `off: ${c.default} is in use`],
      ...edits ? [['', (/** @type {Code} */ c) => h('div', { class: 'actions' }, button('Change', () => changeCode(office, c)))]] : [],
    ], office.codes, '')),
  ];
}
