// Retention periods: the operator's defaults and the customers with their own, or one customer's at #/retention/of/CUSTOMER.

import { all, edit, get, me, path } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, h, table } from '../dom.js';
import { t } from '../i18n.js';
import { editObject, picker } from '../editor.js';
import { field } from '../forms.js';
import { facts, head, link, panel } from '../parts.js';
import { tables } from '../tables.js';
import { addHold, drawHolds, loadHolds } from './holds.js';
import { FieldError } from '../fielderrors.js';

/** @typedef {import('../editor.js').Values} Values */
/** @typedef {import('../editor.js').Field} Field */
/** @typedef {{own: Values, customers?: Values[], holds?: import('./holds.js').Hold[]}} Data */

export const every = 0;

const forever = -1;
const mostDays = 36500;
const kinds = tables.retention.filter(i => i.section === 'periods').map(i => [t(i.label), i.path]);

/** @param {string} [customer] */
const address = customer => customer ? path('customers', customer, 'retention') : '/retention';

/**
 * @param {string} [_of]
 * @param {string} [customer]
 * @returns {Promise<Data>}
 */
export async function load(_of, customer) {
  const owner = me.role === 'operator' ? customer : me.customerId ?? (await get('/session')).customerId;
  if (owner) return { own: await get(address(owner)) };
  const [own, customers, holds] = await Promise.all([get(address()), all('/retention/customers', Infinity), loadHolds()]);
  return { own, customers, holds };
}

/**
 * @param {Values} retention
 * @param {string} name
 */
function describe(retention, name, unit = 'day') {
  const n = retention.effective[name];
  const amount = unit === 'day' ? t('{count} days', { count: n }) : `${n.toLocaleString()} ${unit}${n === 1 ? '' : 's'}`;
  const length = n === forever ? t('forever') : amount;
  return retention[name] ? length : t('{period} (default)', { period: length });
}

/** @param {number} days */
const describeProtection = days => days
  ? t('A customer’s erasure reaches usage records and traces {count} days after the call, unless they expire earlier.', { count: days })
  : t('None: a customer’s erasure reaches usage records and traces at once.');

/** @param {Data} data */
export function draw({ own, customers, holds }) {
  const operator = me.role === 'operator';
  return [
    head(operator && own.customerId ? `Retention of ${own.customerName}` : t('Retention'),
      operator && (own.customerId ? link('/retention', 'Defaults', { class: 'button' }) : button('A customer’s periods', chooseCustomer)),
      holds && button('New hold', addHold),
      operator && button('Edit periods', () => editPeriods(own), { class: 'main' })),
    h('p', { class: 'soft' }, t('Calls with their traces, past conferences and voice mail are deleted after their periods.'), ' ',
      t('Usage records lose their numbers and names, and keep their amounts.'), !operator && [' ', t('Your provider sets the periods.')]),
    panel(own.customerId ? t('Periods') : 'Default periods', facts(kinds.map(([label, name]) => [label, describe(own, name)]))),
    panel(t('Protection period'), h('p', null, describeProtection(own.effective.protectionDays))),
    holds && drawHolds(holds),
    customers && panel('Unauthorized requests',
      facts([['Kept for', describe(own, 'unauthorizedDays')], ['At most', describe(own, 'maxUnauthorized', 'request')]])),
    customers && panel('Customers with their own periods', table('', [
      ['Customer', (/** @type {Values} */ c) => link(path('retention', 'of', c.customerId), c.customerName)],
      ...kinds.map(([label, name]) => [label, (/** @type {Values} */ c) => describe(c, name)]),
    ], customers, 'The defaults apply to all customers.')),
  ];
}

async function chooseCustomer() {
  const fields = [picker('Customer', 'customer', { path: '/customers' }, { required: true })];
  const chosen = await editObject('A customer’s periods', fields, {}, values => get(address(values.customer)), 'Open');
  if (chosen) location.hash = '#' + path('retention', 'of', chosen.customerId);
  return false;
}

/** @type {(label: string, name: string) => Field} */
const period = (label, name) => ({
  draw: o => field(label, name, o[name] === forever ? 'forever' : o[name] || '',
    { pattern: '[1-9][0-9]{0,4}|forever', title: 'A number of days, or forever', placeholder: 'default', autocomplete: 'off' }),
  read: form => ({ [name]: form.get(name) === 'forever' ? forever : Number(form.get(name)) }),
});

/** @type {Field} */
const warning = {
  draw: () => h('p', null, 'Write a number of days, or “forever”. Older data is pruned right away, and that cannot be undone.'),
  read: () => ({}),
};

/** @param {Values} own */
async function editPeriods(own) {
  const inputs = inputsOf('retention');
  const clusterWide = own.customerId ? [] : [
    inputs.one('protectionDays', { placeholder: 'none' }), ...inputs.section('unauthorized', () => ({ min: 1, placeholder: 'default' })),
  ];
  const fields = [warning, ...kinds.map(([label, name]) => period(label, name)), ...clusterWide];
  const title = own.customerId ? `Periods of ${own.customerName}` : 'Default periods';
  const saved = await editObject(title, fields, own, async values => {
    for (const [, name] of kinds) {
      if (values[name] > mostDays) throw new FieldError(name, `Write at most ${mostDays} days, or “forever”.`);
    }
    return edit(address(own.customerId), values);
  });
  if (saved) toast('Saved the periods.');
}
