// Ring groups, hunt groups, queues, opening hours and menus: the list, and at #/groups/ID the page of one.

import { get, path } from '../api.js';
import { button, h } from '../dom.js';
import { Listing } from '../listing.js';
import { facts, head, link, panel } from '../parts.js';
import { count, number } from '../words.js';
import { addGroup, editGroup, removeGroup, typeName } from './groups/form.js';
import { editHours, hoursFacts, nowPanel } from './groups/hours.js';
import { editMenu, menuFacts } from './groups/menu.js';
import { featureCode } from './groups/routing.js';
import { callerTable, loadStatus, memberList, queueFigures } from './groups/status.js';
import { createCallLink } from './office/calllinks.js';
import { backTo, customerOf, emptyList, groupTabs, isOperator, mayChange, opensNewForm, tabs, titleFor } from './office/frame.js';

/** @typedef {import('./groups/form.js').Group} Group */
/** @typedef {{page: import('../listing.js').Page<Group>, customer?: import('./office/frame.js').Customer}} List */
/** @typedef {{group: Group, status?: import('./groups/status.js').Status, nightCode?: string}} Detail */

const isList = (/** @type {string | undefined} */ word) => !word || word === 'of' || word === 'new';

const hasMembers = (/** @type {Group} */ group) => !group.hours && !group.menu;

export const every = (/** @type {string | undefined} */ word) => isList(word) ? 0 : 2000;

export const open = opensNewForm(addGroup);

const listing = new Listing('groups');

/**
 * @param {string[]} rest
 * @returns {Promise<List | Detail>}
 */
export async function load(...rest) {
  if (!isList(rest[0])) {
    const [group, status] = await Promise.all([get(path('groups', rest[0])), loadStatus(rest[0])]);
    return { group, status, nightCode: group.hours && await featureCode(group.customerId, 'night') };
  }
  const customer = await customerOf(rest);
  return { customer, page: await listing.load('/groups', { customer: customer?.id }) };
}

/** @param {List | Detail} data */
export const draw = data => 'group' in data ? drawGroup(data) : drawList(data);

/** @param {List} list */
function drawList({ page, customer }) {
  /** @type {import('../listing.js').Column<Group>[]} */
  const columns = [
    ['Name', group => link(path('groups', group.id), group.name)],
    ['Extension', group => group.extension],
    ['Type', typeName],
    ['Members', group => hasMembers(group) && number(group.members.length)],
    ['If nobody answers', group => hasMembers(group) && (group.fallback ?? 'The call ends')],
  ];
  if (isOperator() && !customer) columns.push(['Customer', group => group.customerName]);
  const add = (/** @type {string} */ label) => mayChange() && button(label, () => addGroup(customer), { class: 'main' });
  return [
    head(titleFor('Call groups', customer), mayChange() && [
      button('New opening hours', () => editHours({ customerId: customer?.id })),
      button('New menu', () => editMenu({ customerId: customer?.id })),
      add('New group'),
    ]),
    tabs(groupTabs, 'groups', customer),
    listing.draw(page, columns, emptyList('A ring group rings several phones at once, and a hunt group one after the other. ' +
      'In a queue, callers wait until an agent is free.', add('Add the first group'))),
  ];
}

/** @param {Group} group */
function settingsOf(group) {
  if (group.hours) return hoursFacts(group.hours);
  if (group.menu) return menuFacts(group.menu, group.fallback);
  const seconds = (/** @type {number | undefined} */ n) => n && count(n, 'second');
  return [
    ['Ring time', seconds(group.ringSeconds) ?? 'As in the office settings'],
    ['If nobody answers', group.fallback ?? 'The call ends'], ['Longest wait', seconds(group.maxWaitSeconds)],
    ['Most waiting callers', group.maxWaiting], ['Wrap-up time', seconds(group.wrapUpSeconds)],
    ['Position', group.announcePosition ? 'Announced' : ''], ['Callback', group.callback ? 'Offered' : ''],
  ];
}

/** @param {Detail} detail */
function edit({ group, status }) {
  if (group.hours) return editHours(group);
  return group.menu ? editMenu(group) : editGroup(group, currentMembers(group, status));
}

/** @param {Detail} detail */
function drawGroup({ group, status, nightCode }) {
  const queue = group.kind === 'queue';
  return [
    backTo('/groups', 'Call groups'),
    head(group.name, mayChange() && [
      button('Call link', () => createCallLink(group, { to: group.name, name: group.name.slice(0, 50) })),
      button('Remove', () => removeGroup(group), { class: 'danger' }),
      button('Edit', () => edit({ group, status }), { class: 'main' }),
    ]),
    status?.hours && nowPanel(group, status.hours, nightCode),
    panel('Settings', facts([
      ['Type', typeName(group)], ['Extension', group.extension], ...settingsOf(group),
      ['Account', group.accountName], ['Customer', isOperator() ? group.customerName : ''],
    ]), h('p', { class: 'soft' }, 'Outside callers reach it by a call link, or by an access number that the operator forwards to it.')),
    status && queue && panel('Callers', queueFigures(status), callerTable(status.waiting)),
    status && hasMembers(group) && panel(queue ? 'Agents' : 'Members', memberList(group, status.members)),
  ];
}

/**
 * currentMembers returns a group's members with their names, and without removed users.
 * @param {Group} group
 * @param {Detail['status']} status
 */
const currentMembers = (group, status) => group.members.flatMap(username =>
  status ? status.members.filter(member => member.username === username) : [{ username }]);
