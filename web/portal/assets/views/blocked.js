// The callers that a company refuses. An operator's address is #/blocked/of/CUSTOMER.

import { path, remove } from '../api.js';
import { ask, toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { t } from '../i18n.js';
import { Listing } from '../listing.js';
import { head } from '../parts.js';
import { bookTabs, editBlocked, manages, withoutCustomer } from './callers.js';
import { customerOf, emptyList, isOperator, tabs, titleFor } from './office/frame.js';

/** @typedef {import('./callers.js').Blocked & {id: string, number: string}} Blocked */

export const every = 0;

const listing = new Listing(t('Search blocked callers'));

/** @param {string[]} rest */
export async function load(...rest) {
  const customer = await customerOf(rest);
  if (isOperator() && !customer) return {};
  return { customer, page: await listing.load('/blocked-callers', { customer: customer?.id, newest: 'true' }) };
}

/** @param {Blocked} entry */
function who({ number }) {
  if (number === 'anonymous') return t('Anonymous callers');
  return number.endsWith('*') ? t('Numbers that begin with {prefix}', { prefix: number.slice(0, -1) }) : number;
}

/** @param {Blocked} entry */
const warning = ({ number }) => /^\d/.test(number) &&
  h('div', null, h('small', { class: 'warn' }, t('No country code: this blocks only calls that show these very digits.')));

/** @param {Blocked} entry */
async function unblock(entry) {
  if (!await ask(t('Accept these calls again?'), who(entry), t('Unblock'))) return;
  await remove(path('blocked-callers', entry.id));
  toast(t('Unblocked.'));
}

/** @param {Blocked} b */
const actions = b => h('div', { class: 'actions' }, button(t('Edit'), () => editBlocked(b)), button(t('Unblock'), () => unblock(b)));

/** @param {{page?: import('../listing.js').Page<Blocked>, customer?: import('./office/frame.js').Customer}} data */
export function draw({ page, customer }) {
  if (!page) return withoutCustomer(t('Blocked callers'), 'blocked');
  /** @type {import('../listing.js').Column<Blocked>[]} */
  const columns = [[t('Caller'), b => [who(b), warning(b)]], [t('Note'), b => b.note]];
  if (manages()) columns.push(['', actions]);
  const add = () => manages() && button(t('Block a caller'), () => editBlocked({ customerId: customer?.id }), { class: 'main' });
  return [
    head(titleFor(t('Blocked callers'), customer), add()),
    tabs(bookTabs, 'blocked', customer),
    listing.draw(page, columns, emptyList(t('Nobody is blocked. You can block a number, a whole area, or anonymous callers.'), add()),
      t('These calls ring no phone and cost nothing. A callback after an emergency call still gets through.')),
  ];
}
