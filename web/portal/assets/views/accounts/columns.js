import { path } from '../../api.js';
import { word } from '../../dom.js';
import { link } from '../../parts.js';
import { money } from '../../words.js';
import { customerLink, isOperator } from '../customers/common.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {import('../../listing.js').Column<Values>} Column */

/** @param {Values} account */
export function status(account) {
  if (account.removedAt) return word('Removed', 'bad');
  if (account.blocked) return word('Blocked', 'bad');
  if (Number(account.funds) <= 0) return word('No funds', 'warn');
  if (account.lowBalance && Number(account.balance) < Number(account.lowBalance)) return word('Low balance', 'warn');
  return word('Active', 'good');
}

/** @type {Column} */
export const nameColumn = ['Name', a => link(path('accounts', a.id), a.name)];

/**
 * @param {boolean} withCustomer
 * @returns {Column[]}
 */
export function accountColumns(withCustomer) {
  /** @type {(Column | false)[]} */
  const columns = [
    nameColumn,
    withCustomer && ['Customer', customerLink],
    isOperator() && ['Tariff', a => a.tariffName],
    ['Status', status],
    ['Balance', a => money(a.balance, a.currency), 'number'],
  ];
  return columns.filter(column => column !== false);
}
