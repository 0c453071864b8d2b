import { path } from '../../api.js';
import { word } from '../../dom.js';
import { t } from '../../i18n.js';
import { link } from '../../parts.js';
import { money } from '../../words.js';
import { customerLink, isOperator } from '../customers/common.js';

/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {import('../../listing.js').Column<Values>} Column */

/** @param {Values} account */
export function status(account) {
  if (account.removedAt) return word(t('Removed'), 'bad');
  if (account.blocked) return word(t('Blocked'), 'bad');
  if (Number(account.funds) <= 0) return word(t('No funds'), 'warn');
  if (account.lowBalance && Number(account.balance) < Number(account.lowBalance)) return word(t('Low balance'), 'warn');
  return word(t('Active'), 'good');
}

/** @type {Column} */
export const nameColumn = [t('Name'), a => link(path('accounts', a.id), a.name)];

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
    [t('Status'), status],
    [t('Balance'), a => money(a.balance, a.currency), 'number'],
  ];
  return columns.filter(column => column !== false);
}
