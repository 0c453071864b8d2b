// What an account pays. The address is #/prices/ACCOUNT.

import { get, path } from '../../api.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { breadcrumbs } from '../customers/common.js';
import { rateColumns } from '../pricing/rates.js';

export const every = 0;

const prices = new Listing(t('Search prefixes and destinations'));

export const load = (id = '') => id ? Promise.all([get(path('accounts', id)), prices.load(path('accounts', id, 'prices'))]) : [];

/** @param {any[]} data */
export function draw([account, page]) {
  if (!account) return [head(t('Prices')), h('p', { class: 'empty' }, link('/accounts', t('Choose an account to see its prices.')))];
  return [
    breadcrumbs(['/accounts', t('Accounts')], [path('accounts', account.id), account.name]),
    head(t('Prices of {name}', { name: account.name })),
    prices.draw(page, rateColumns(account.currency), t('This account has no prices.'), t('The longest matching prefix applies.')),
  ];
}
