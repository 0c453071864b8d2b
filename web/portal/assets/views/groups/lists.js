// The lists of groups. A customer has one for each entry of the portal's menu, and an operator one for all kinds.

import { all } from '../../api.js';
import { button, h, table } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { finder, head, link } from '../../parts.js';
import { number } from '../../words.js';
import { groupTabs, isOperator, mayChange, tabs, titleFor } from '../office/frame.js';
import { Directory } from './directory.js';
import { addGroup, typeName } from './form.js';
import { editHours, openingTimes, periodWord } from './hours.js';
import { groupPath, kinds, listOf } from './kinds.js';
import { editMenu } from './menu.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {import('../office/frame.js').Customer} Customer */
/** @typedef {import('../../listing.js').Column<Group>} Column */
/** @typedef {Awaited<ReturnType<typeof loadList>>} Loaded */

/**
 * @typedef {object} List
 * @property {string} title
 * @property {string[]} empty sentences
 * @property {[label: string, add: (customer?: Customer) => Promise<boolean>][]} buttons
 * @property {(directory: Directory) => Column[]} columns
 */

const hasMembers = (/** @type {Group} */ group) => !group.hours && !group.menu;

/** @type {Record<string, List>} by page */
export const lists = {
  groups: {
    title: t('Groups and queues'),
    empty: [
      t('A ring group rings several phones at once, and a hunt group one after the other.'),
      t('In a queue, callers wait until an agent is free.'),
    ],
    buttons: [[t('New group'), customer => addGroup(customer)], [t('New queue'), customer => addGroup(customer, 'queue longest-idle')]],
    columns: directory => [
      [t('Type'), typeName], [t('Members'), g => hasMembers(g) && number(g.members.length)],
      [t('If nobody answers'), g => hasMembers(g) && (directory.show(g.fallback) ?? t('The call ends'))],
    ],
  },
  menus: {
    title: kinds.menu.plural,
    empty: [t('A menu greets callers, and lets them choose an employee, a group or a queue by a key.'),
      t('Without keys, it is an announcement.')],
    buttons: [[t('New menu'), customer => editMenu({ customerId: customer?.id })]],
    columns: directory => [
      [t('Keys|menu'), g => h('div', null,
        Object.entries(g.menu?.choices ?? {}).map(([key, to]) => h('div', null, key, ': ', directory.show(to))))],
      [t('Without a choice'), g => directory.show(g.fallback) ?? t('The call ends')],
    ],
  },
  hours: {
    title: kinds.hours.plural,
    empty: [t('Opening hours send calls to one place while you are open, and to another at night and on holidays.')],
    buttons: [[t('New opening hours'), customer => editHours({ customerId: customer?.id })]],
    columns: directory => [
      [t('Opening times'), g => g.hours && openingTimes(g.hours)], [t('Now'), g => g.now && periodWord(g.now)],
      [t('Calls go to'), g => directory.show(g.now?.destination) ?? t('Nobody: calls are refused')],
    ],
  },
};

/** @param {string} name of the page */
export const listTitle = name => isOperator() ? 'Call groups' : lists[name].title;

const listing = new Listing('Search groups');

/** longList is the length from which a list has a search field. */
const longList = 10;

/**
 * @param {string} name of the page
 * @param {Customer} [customer]
 */
export async function loadList(name, customer) {
  const page = isOperator() ? await listing.load('/groups', { customer: customer?.id })
    : { items: (await all('/groups')).filter(g => listOf(g) === name) };
  const directory = await Directory.of(isOperator() ? customer?.id : page.items[0]?.customerId);
  return { name, customer, page, directory };
}

/** @param {Loaded} loaded */
export function drawList({ name, customer, page, directory }) {
  const list = lists[name], buttons = isOperator() ? Object.values(lists).flatMap(l => l.buttons) : list.buttons;
  /** @type {Column[]} */
  const columns = [[t('Name'), g => link(groupPath(g), g.name)], [t('Extension'), g => g.extension], ...list.columns(directory)];
  if (isOperator() && !customer) columns.push(['Customer', g => g.customerName]);
  const empty = list.empty.join(' ');
  return [
    head(titleFor(listTitle(name), customer),
      mayChange() && buttons.map(([label, add], i) => button(label, () => add(customer), { class: i === 0 && 'main' })).reverse()),
    name === 'groups' && tabs(groupTabs, 'groups', customer),
    isOperator() ? listing.draw(page, columns, empty)
      : [page.items.length >= longList && finder(t('Search'), 'main tbody tr'), table('', columns, page.items, empty)],
  ];
}
