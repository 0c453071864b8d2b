// Ring groups, queues, menus and opening hours: the lists at #/groups, #/menus and #/hours, and below each the page of one.

import { drawList, lists, loadList } from './groups/lists.js';
import { drawGroup, loadGroup } from './groups/page.js';
import { customerOf, opensNewForm } from './office/frame.js';

const isList = (/** @type {string | undefined} */ word) => !word || word === 'of' || word === 'new';

const pageName = () => Object.keys(lists).find(name => location.hash.startsWith('#/' + name)) ?? 'groups';

export const every = (/** @type {string | undefined} */ word) => isList(word) ? 0 : 2000;

export const open = opensNewForm(customer => {
  const [[, add]] = lists[pageName()].buttons;
  return add(customer);
});

/** @param {string[]} rest */
export const load = async (...rest) => isList(rest[0]) ? loadList(pageName(), await customerOf(rest)) : loadGroup(rest[0]);

/** @param {Awaited<ReturnType<typeof load>>} data */
export const draw = data => 'group' in data ? drawGroup(data) : drawList(data);
