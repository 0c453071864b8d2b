// The ways into a room: its invitation, and links for browsers.

import { get, path, post, Refused } from '../../api.js';
import { dialog, toast } from '../../dialogs.js';
import { button, h, time } from '../../dom.js';
import { editObject, filled, select, text } from '../../editor.js';
import { lines } from '../../forms.js';
import { query } from '../../listing.js';
import { panel, save, toClipboard } from '../../parts.js';

/** @typedef {{id: string, name: string, schedule?: {next: unknown[]}}} Room */
/** @typedef {{subject: string, text: string, link: string, calendar?: string}} Invitation */

const day = 864e5; // ms

const invitationPath = (/** @type {Room['id']} */ id) => path('rooms', id, 'invitation') + query({ origin: location.origin });

/** @type {(id: string) => Promise<Invitation>} */
export const loadInvitation = id => get(invitationPath(id));

/**
 * @param {Room} room
 * @param {Invitation} invitation
 */
export const invitationPanels = (room, invitation) => [
  panel('Invitation', h('pre', null, invitation.text),
    h('div', { class: 'actions' },
      button('Copy invitation', () => toClipboard(invitation.text, 'the invitation'), { class: 'main' }),
      button('Copy link', () => toClipboard(invitation.link, 'the link')),
      button('Send by e-mail', () => send(room)),
      invitation.calendar && button('Add to calendar', () => { save(invitation.calendar, room.name + '.ics'); return false; })),
    h('p', { class: 'soft' }, 'The link works whenever the room is open. To revoke it, change the guest code.')),
  panel('Personal links', h('p', { class: 'soft' }, 'A personal link can set a name and a role. It expires, and does not reveal a code.'),
    h('div', { class: 'actions' }, button('Create a link', () => makeLink(room)))),
];

/**
 * sendInvitation has the node send the invitation. If it has no mail server, the user's mail program opens.
 * @param {Room} room
 * @param {string[]} to
 * @param {string} [words]
 */
export async function sendInvitation(room, to, words) {
  try {
    await post(invitationPath(room.id), { to, words: words || undefined });
    toast('The invitation is on its way.');
  } catch (e) {
    if (!(e instanceof Refused && e.status === 409)) throw e;
    const invitation = await loadInvitation(room.id);
    const body = encodeURIComponent([words, invitation.text].filter(Boolean).join('\n\n'));
    location.href = `mailto:${to.map(encodeURIComponent)}?subject=${encodeURIComponent(invitation.subject)}&body=${body}`;
    toast('This portal sends no e-mail. Send the invitation with your mail program.');
  }
}

/** @param {Room} room */
async function send(room) {
  const fields = [lines('E-mail addresses', 'to', '', { required: true, says: 'One per line, or separated by commas.' }),
    lines('Message', 'words', '')];
  await dialog(`Invite people to ${room.name}`, fields, 'Send', false, (/** @type {FormData} */ form) =>
    sendInvitation(room, String(form.get('to')).split(/[\n,;]/).map(address => address.trim()).filter(Boolean), String(form.get('words'))));
  return false;
}

/** @param {Room} room */
async function makeLink(room) {
  /** @type {[string, string][]} the first is the API's default */
  const periods = [['', room.schedule?.next.length ? 'Until the next conference ends' : 'For a day'],
    ['7', 'For a week'], ['30', 'For 30 days'], ['365', 'For a year']];
  const made = await editObject(`Create a link to ${room.name}`, [
    text('Name', 'name', { maxlength: 50, says: 'Shown to the others. If empty, the page asks for it.' }),
    select('Role', 'role', [['guest', 'Guest'], ['host', 'Moderator']]),
    select('Valid', 'days', periods),
  ], {}, ({ days, ...link }) => {
    const until = days && new Date(Date.now() + days * day);
    return post(path('rooms', room.id, 'links'), filled({ ...link, until }));
  }, 'Create link');
  if (!made) return false;
  const url = made.url ?? new URL(made.path, location.href).href;
  const content = [h('p', null, 'Anyone who has it can join until ', time(made.until), '.'), h('p', null, h('code', null, url))];
  if (await dialog('Your link', content, 'Copy', false)) await toClipboard(url, 'the link');
  return false;
}
