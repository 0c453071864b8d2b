// The dialog that adds or edits an access number.

import { edit, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { variants } from '../../choices.js';
import { toast } from '../../dialogs.js';
import { editObject, filled, readAs } from '../../editor.js';
import { changed } from '../../forms.js';
import { telephone } from '../../words.js';
import { customerID, customerPicker } from '../customers/common.js';
import { destinations, formValues } from './destinations.js';

/** @typedef {import('../../editor.js').Values} Values */

const inputs = inputsOf('numbers');

/**
 * @param {string} title
 * @param {Values} old the number, or the defaults of a new one
 * @param {(body: Values) => Promise<Values>} save gets the body of an edit
 * @param {string} [verb]
 */
function show(title, old, save, verb) {
  const filters = { customer: old.customerId }, kinds = destinations(filters);
  const onchange = async (/** @type {{target: HTMLInputElement}} */ { target }) => {
    filters.customer = await customerID(target.value.trim()).catch(() => ''); // saving reports an unknown name
  };
  const fields = [
    inputs.one('number', old.id ? {} : { says: 'With the country code, such as +49 89 123456, or a block such as +49 89 55502 00-99.' }),
    customerPicker({ says: 'Empty: all customers share the number, unless its destination belongs to one.', onchange }),
    inputs.one('language'),
    variants('Leads to', 'leadsTo', kinds),
    readAs('settings', ...inputs.section('settings')),
  ];
  return editObject(title, fields, formValues(old), async values => {
    const customerId = await customerID(values.customer), kind = kinds.find(k => k.value === values.leadsTo);
    const { number, language, settings } = values;
    return save({ number, language, ...settings, customerId, ...await kind?.body({ ...values, customerId }, old) });
  }, verb);
}

/** @param {Values} [customer] the default */
export async function addNumber(customer) {
  const added = await show('New number', { customerId: customer?.id, customerName: customer?.name },
    ({ application, ...body }) => post('/numbers', filled({ ...body, callback: application === 'callback' })), 'Add');
  if (added) toast(`Added ${telephone(added.number)}${added.lastNumber ? ` to ${telephone(added.lastNumber)}` : ''}.`);
}

/** @param {Values} n */
export async function editNumber(n) {
  const number = telephone(n.number);
  const save = (/** @type {Values} */ body) => edit(path('numbers', n.id), changed({ number }, body));
  if (await show(`Edit ${number}`, n, save)) toast('Saved.');
}
