// The servers that wake mobile apps: #/push-gateways.

import { get, path, put } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, table } from '../dom.js';
import { editObject, filled, removeObject } from '../editor.js';
import { head } from '../parts.js';
import { actions, networkTabs, tabs } from './pricing/common.js';
import { showSecret } from './secret.js';
import { FieldError } from '../fielderrors.js';

/** @typedef {{name: string, provider: string, app?: string, url: string, secret?: string}} Gateway */

export const every = 0;

/** @returns {Promise<Gateway[]>} */
export const load = async () => (await get('/push-gateways')).items;

/** @type {import('../listing.js').Column<Gateway>[]} */
const columns = [
  ['Name', g => g.name],
  ['Provider', g => g.provider],
  ['App', g => g.app ?? 'Any'],
  ['URL', g => g.url, 'url'],
  ['', g => actions(button('Edit', () => change(g)), button('Remove', () => drop(g)))],
];

/** @param {Gateway[]} gateways */
export const draw = gateways => [
  head('Push gateways', button('New gateway', add, { class: 'main' })),
  tabs('/push-gateways', networkTabs),
  table('', columns, gateways, 'Without a push gateway, a mobile app rings only while it is awake. Ask the app’s publisher for one.'),
];

const inputs = inputsOf('push-gateways');

const nameField = inputs.one('name', { maxlength: 64 });

/** @type {Record<string, import('../catalogue.js').Changes>} */
const attributes = { app: { placeholder: 'Any' }, url: { type: 'url' } };

/** @param {string} withoutSecret what happens if that field stays empty */
const fields = withoutSecret => [
  ...inputs.section('settings', i => attributes[i.path]),
  inputs.one('secret', { says: `Leave it empty to ${withoutSecret}.` }),
];

/** @type {(name: string, values: import('../editor.js').Values) => Promise<Gateway>} */
const save = (name, values) => put(path('push-gateways', name), filled(values));

async function add() {
  const added = await editObject('New push gateway', [nameField, ...fields('generate one')], {}, async ({ name, ...values }) => {
    if ((await load()).some(g => g.name === name)) {
      throw new FieldError('name', `There is a gateway ${name} already. Choose another name.`);
    }
    return save(name, values);
  }, 'Add');
  if (added?.secret) await showSecret('Secret of the gateway', 'The gateway verifies requests with it.', added.secret);
  else if (added) toast('Added the gateway.');
}

/** @param {Gateway} g */
async function change(g) {
  if (await editObject(`Edit ${g.name}`, fields('keep the present one'), g, values => save(g.name, values))) toast('Saved.');
}

/** @param {Gateway} g */
const drop = g => removeObject(g.name, path('push-gateways', g.name), 'Its apps then ring only while they are awake.');
