// An account's ledger: the columns of its entries, and the dialogs that add one.

import { path, post } from '../../api.js';
import { toast } from '../../dialogs.js';
import { time } from '../../dom.js';
import { amount, editObject, filled, text } from '../../editor.js';
import { t } from '../../i18n.js';
import { exact, money } from '../../words.js';

/** @typedef {import('../../editor.js').Values} Values */

/** @type {Record<string, string>} */
const kinds = {
  usage: t('Call|noun'), 'top-up': t('Top-up'), refund: t('Refund'), adjustment: t('Adjustment'), correction: t('Correction'),
};

/** @type {import('../../listing.js').Column<Values>[]} Balances keep all their digits here, so that the rows add up. */
export const ledgerColumns = [
  [t('Type'), e => kinds[e.kind] ?? e.kind],
  [t('Time'), e => time(e.at)],
  [t('Reason'), e => e.parties ? `${e.reason} ${e.parties}` : e.reason],
  [t('By'), e => e.kind === 'usage' ? '' : e.author],
  [t('Amount'), e => exact(e.amount, e.currency), 'number'],
  [t('Balance'), e => exact(e.balance, e.currency), 'number'],
];

/** @param {Values} a */
export const topUp = a => addEntry(a, 'top-ups', 'Top up', 'A payment by the customer. It raises the balance.');

/** @param {Values} a */
export const refund = a =>
  addEntry(a, 'refunds', 'Refund', `Money paid back to the customer. It lowers the balance, which is ${exact(a.balance, a.currency)}.`);

/** @param {Values} a */
export const adjust = a => addEntry(a, 'adjustments', 'Adjust', 'A positive amount raises the balance, and a negative one lowers it.');

/**
 * @param {Values} account
 * @param {string} operation the end of its path
 * @param {string} verb
 * @param {string} says
 */
async function addEntry(account, operation, verb, says) {
  const id = idempotencyKey(), { currency } = account;
  const fields = [
    // The decimal keypads of phones have no minus sign.
    amount(`Amount (${currency})`, 'amount', { required: true, says, inputmode: operation === 'adjustments' ? 'text' : 'decimal' }),
    text('Reason', 'reason', { required: operation === 'adjustments', maxlength: 255, says: 'The customer sees it in the ledger.' }),
  ];
  const entry = await editObject(`${verb} ${account.name}`, fields, {},
    values => post(path('accounts', account.id, operation), { id, currency, ...filled(values) }), verb);
  if (entry) toast(`The balance of ${account.name} is now ${money(entry.balance, currency)}.`);
}

/** idempotencyKey returns a UUID of version 7 (RFC 9562). The ledger is sorted by id, so a random one would misplace the entry. */
function idempotencyKey() {
  const random = [...crypto.getRandomValues(new Uint8Array(9))].map(byte => byte.toString(16).padStart(2, '0')).join('');
  const now = Date.now().toString(16).padStart(12, '0');
  return [now.slice(0, 8), now.slice(8), '7' + random.slice(0, 3), '8' + random.slice(3, 6), random.slice(6)].join('-');
}
