// A customer's or an account's statement. Operators first choose the customer.

import { get, me, path } from '../../api.js';
import { fetchAppearance } from '../../brand.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing, query } from '../../listing.js';
import { head, link } from '../../parts.js';
import { address, exportButtons, monthChooser, monthName, reportZone, tabs, zoneChooser } from './period.js';
import { statement } from './statement.js';

/** @typedef {{id: string, name: string}} Customer */
/** @typedef {import('./period.js').Address} Address */
/** @typedef {{at: Address, source: string, content: any, issuer?: string}} Loaded */

export const every = 0;

const customers = new Listing('Search customers');
let showExact = false, showRemoved = false;

/** @param {string[]} rest */
export async function load(...rest) {
  const at = address(rest, reportZone());
  const customer = at.customer ?? me.customerId ?? await ownCustomer();
  if (!customer && !at.account) return { at, page: await customers.load('/customers', { removed: showRemoved ? 'true' : undefined }) };
  const source = at.account ? path('accounts', at.account, 'statement') : path('customers', customer, 'statement');
  const [content, brand] = await Promise.all([get(source + query({ month: at.month, zone: at.zone })), fetchAppearance({})]);
  return { at, source, content, issuer: brand.name };
}

/** The first page loads before the session is known. */
const ownCustomer = async () => me.role === 'operator' ? undefined : (await get('/session')).customerId;

/** @param {{at: Address, page: import('../../listing.js').Page<Customer>} | Loaded} data */
export function draw(data) {
  if ('page' in data) return chooser(data.at, data.page);
  const { at, source, content, issuer } = data;
  const name = `Statement ${at.month} ${at.account && content.accounts[0]?.accountName || content.customerName}`;
  return [
    head(t('Statement for {month}', { month: monthName(at.month) }), monthChooser('statements', at), zoneChooser()),
    tabs('statements', { ...at, customer: me.role === 'operator' ? content.customerId : undefined }),
    h('div', { class: 'actions' },
      button(t('Print'), () => { window.print(); return false; }, { class: 'main' }),
      exportButtons(source + '/export', { month: at.month, zone: at.zone }, name),
      button(showExact ? t('Hide exact amounts') : t('Show exact amounts'), () => { showExact = !showExact; }, { class: 'plain' })),
    statement(content, showExact, issuer),
  ];
}

/** @type {(at: Address, page: import('../../listing.js').Page<Customer>) => unknown[]} */
const chooser = (at, page) => [
  head('Statements', monthChooser('statements', at)),
  tabs('statements', at),
  customers.draw(page, [['Customer', c => link(path('statements', 'of', c.id, at.month), c.name)]],
    showRemoved ? 'No customer has been removed.'
      : ['Each customer has a statement for every month. ', link('/customers/new', 'Add a customer')]),
  h('div', { class: 'actions' },
    button(showRemoved ? 'Show current customers' : 'Show removed customers', () => { showRemoved = !showRemoved; }, { class: 'plain' })),
];
