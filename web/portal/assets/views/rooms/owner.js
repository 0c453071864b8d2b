// The person who owns a room, as managers and operators see it.

import { get, path, put } from '../../api.js';
import { button, h } from '../../dom.js';
import { editObject, picker } from '../../editor.js';
import { t } from '../../i18n.js';
import { panel } from '../../parts.js';

/** @typedef {{id: string, name: string, customerId: string}} Room */
/** @typedef {{name?: string, email?: string}} Owner */

/** @type {(room: string) => Promise<Owner | undefined>} a node of the last release knows no owners */
export const loadOwner = room => get(path('rooms', room, 'owner')).catch(error => { if (error.status !== 404) throw error; });

/** @type {(room: Room, owner: Owner) => Node} */
export const ownerPanel = (room, owner) => panel(t('Owner'),
  h('p', null, owner.name ? `${owner.name} (${owner.email})` : t('No member owns this room.')),
  h('div', { class: 'actions' }, button(t('Hand over'), () => handOver(room, owner))));

/** @type {(room: Room, owner: Owner) => Promise<unknown>} */
const handOver = (room, owner) => editObject(t('Hand over {name}', { name: room.name }), [
  picker(t('New owner'), 'person', { path: '/people', filters: { customer: room.customerId }, name: person => person.email },
    { says: t('Also gets its past conferences, recordings and transcripts. Empty: nobody.') }),
], { person: owner.email }, values => put(path('rooms', room.id, 'owner'), values));
