// A customer's office settings, feature codes, shared speed dials and call links. An operator's address is #/office/of/CUSTOMER.

import { all, edit, get, me, path } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { button, h, table } from '../dom.js';
import { editObject } from '../editor.js';
import { FieldError } from '../fielderrors.js';
import { facts, head, panel } from '../parts.js';
import { choice, field } from '../forms.js';
import { dialog, toast } from '../dialogs.js';
import { t } from '../i18n.js';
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
  if (await editObject(t('Office settings'), fields, office, values => edit(address(office.customerId), values))) toast(t('Saved.'));
}

/**
 * @param {Office} office
 * @param {Code} c
 */
async function changeCode(office, c) {
  const kinds = [['default', t('the default code, {code}', { code: c.default })], ['custom', t('the code below')],
    ['off', t('no code: it is turned off')]];
  const fields = [
    choice(t('Phones dial'), 'kind', !c.custom ? 'default' : c.code ? 'custom' : 'off', kinds),
    field(t('Code'), 'code', c.custom ? c.code : '', {
      pattern: '[0-9*#]{1,5}', 'data-field': 'codes', says: t('Up to five of the keys 0 to 9, * and #.'),
      oninput: (/** @type {{target: {form: HTMLFormElement}}} */ { target }) => { target.form.kind.value = 'custom'; return false; },
    }),
  ];
  const save = (/** @type {FormData} */ form) => {
    const code = form.get('kind') === 'custom' ? form.get('code') : form.get('kind');
    if (!code) throw new FieldError('code', t('Enter a code.'));
    return edit(address(office.customerId), { codes: { [c.feature]: code } });
  };
  if (await dialog(t(c.label), fields, t('Save'), false, save)) toast(t('Saved.'));
}

/** @param {Code} c */
function howToDial({ code, custom, argument, default: standard }) {
  if (!code) return custom ? t('off') : t('off: {code} is in use', { code: standard });
  return {
    none: code, slot: t('{code} and a digit from 1 to 9', { code }), required: t('{code} and a number', { code }),
    optional: t('{code}, with or without a number', { code }),
  }[argument];
}

/** @param {Office | undefined} office */
export function draw(office) {
  if (!office) {
    return [head(t('Office settings')), tabs(officeTabs, 'office'), h('p', { class: 'empty' }, emptyList(
      'Each customer has its own voice mail setting, ring time, speed dials, feature codes and call links.',
      button('Choose a customer', () => chooseCustomer('office'))))];
  }
  const edits = mayChange(), { customerId } = office;
  const actions = (/** @type {unknown[]} */ ...buttons) => edits && h('div', { class: 'actions' }, buttons);
  return [
    head(t('Office settings of {name}', { name: office.customerName }),
      edits && button(t('Edit'), () => changeSettings(office), { class: 'main' })),
    tabs(officeTabs, 'office', isOperator() ? { id: customerId, name: office.customerName } : undefined),
    panel(t('Calls'), facts([
      [t('Voice mail'), office.voiceMail ? t('On') : t('Off')],
      [t('Intercom'), office.intercom ? t('Allowed') : t('Off')],
      [t('Ring time'), t('{count} seconds', { count: office.ringSeconds })],
      [t('Park time'), t('{count} seconds', { count: office.parkSeconds })],
    ])),
    emergencyPanel(address(customerId), office.emergency),
    edits && panel(t('Call links'),
      h('p', { class: 'soft' }, t('With a call link, the visitors of your web site call a user, a group or a number from their browser.')),
      callLinkTable(customerId, office.callLinks),
      actions(button(t('New call link'), () => createCallLink(office)),
        button(t('Revoke all links'), () => revokeCallLinks(customerId)))),
    panel(t('Shared speed dials'), speedDialTable(office.speedDials),
      actions(button(t('Edit speed dials'), () => changeSpeedDials(t('Shared speed dials'), address(customerId))))),
    panel(t('Feature codes'), table('', [
      [t('Feature'), (/** @type {Code} */ c) => t(c.label)],
      [t('Code'), howToDial],
      ...edits ? [['', (/** @type {Code} */ c) => h('div', { class: 'actions' }, button(t('Change'), () => changeCode(office, c)))]] : [],
    ], office.codes, '')),
  ];
}
