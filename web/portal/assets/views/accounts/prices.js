// What an account pays. The address is #/prices/ACCOUNT.

import { get, path } from '../../api.js';
import { h } from '../../dom.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { breadcrumbs } from '../customers/common.js';
import { rateColumns } from '../pricing/rates.js';

export const every = 0;

const prices = new Listing('prefixes and destinations');

export const load = (id = '') => id ? Promise.all([get(path('accounts', id)), prices.load(path('accounts', id, 'prices'))]) : [];

/** @param {any[]} data */
export function draw([account, page]) {
  if (!account) return [head('Prices'), h('p', { class: 'empty' }, link('/accounts', 'Choose an account'), ' to see its prices.')];
  return [
    breadcrumbs(['/accounts', 'Accounts'], [path('accounts', account.id), account.name]),
    head(`Prices of ${account.name}`),
    prices.draw(page, rateColumns(account.currency), 'This account has no prices.', 'The longest matching prefix applies.'),
  ];
}
