// The kinds of groups, in the order in which a call passes them.

import { me, path } from '../../api.js';
import { t } from '../../i18n.js';

/** @type {Record<string, {name: string, plural: string, page: string}>} */
export const kinds = {
  hours: { name: t('Opening hours'), plural: t('Opening hours'), page: 'hours' },
  menu: { name: t('Phone menu'), plural: t('Phone menus'), page: 'menus' },
  queue: { name: t('Queue'), plural: t('Queues'), page: 'groups' },
  ring: { name: t('Ring group'), plural: t('Ring groups'), page: 'groups' },
};

/**
 * listOf returns the name of the page that lists a group. An operator has one list for all kinds.
 * @param {{kind: string}} group
 */
export const listOf = ({ kind }) => me.role === 'operator' ? 'groups' : kinds[kind].page;

/** @param {{kind: string, id: string}} group */
export const groupPath = group => path(listOf(group), group.id);
