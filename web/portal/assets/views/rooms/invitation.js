// The ways into a room: its invitation, and links for browsers.

import { get, path, post, Refused } from '../../api.js';
import { dialog, toast } from '../../dialogs.js';
import { button, h, time } from '../../dom.js';
import { editObject, filled, select, text } from '../../editor.js';
import { lines } from '../../forms.js';
import { rich, t } from '../../i18n.js';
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
  panel(t('Invitation'), h('pre', null, invitation.text),
    h('div', { class: 'actions' },
      button(t('Copy invitation'), () => toClipboard(invitation.text, t('Copied the invitation.')), { class: 'main' }),
      button(t('Copy link'), () => toClipboard(invitation.link, t('Copied the link.'))),
      button(t('Send by e-mail'), () => send(room)),
      invitation.calendar && button(t('Add to calendar'), () => { save(invitation.calendar, room.name + '.ics'); return false; })),
    h('p', { class: 'soft' }, t('The link works whenever the room is open. To revoke it, change the guest code.'))),
  panel(t('Personal links'),
    h('p', { class: 'soft' }, t('A personal link can set a name and a role. It expires, and does not reveal a code.')),
    h('div', { class: 'actions' }, button(t('Create a link'), () => makeLink(room)))),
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
    toast(t('The invitation is on its way.'));
  } catch (e) {
    if (!(e instanceof Refused && e.status === 409)) throw e;
    const invitation = await loadInvitation(room.id);
    const body = encodeURIComponent([words, invitation.text].filter(Boolean).join('\n\n'));
    location.href = `mailto:${to.map(encodeURIComponent)}?subject=${encodeURIComponent(invitation.subject)}&body=${body}`;
    toast(t('This portal sends no e-mail. Send the invitation with your mail program.'));
  }
}

/** @param {Room} room */
async function send(room) {
  const fields = [lines(t('E-mail addresses'), 'to', '', { required: true, says: t('One per line, or separated by commas.') }),
    lines(t('Message'), 'words', '')];
  await dialog(t('Invite people to {name}', { name: room.name }), fields, t('Send'), false, (/** @type {FormData} */ form) =>
    sendInvitation(room, String(form.get('to')).split(/[\n,;]/).map(address => address.trim()).filter(Boolean),
      String(form.get('words'))));
  return false;
}

/** @param {Room} room */
async function makeLink(room) {
  /** @type {[string, string][]} the first is the API's default */
  const periods = [['', room.schedule?.next.length ? t('Until the next conference ends') : t('For a day')],
    ['7', t('For a week')], ['30', t('For 30 days')], ['365', t('For a year')]];
  const made = await editObject(t('Create a link to {name}', { name: room.name }), [
    text(t('Name'), 'name', { maxlength: 50, says: t('Shown to the others. If empty, the page asks for it.') }),
    select(t('Role'), 'role', [['guest', t('Guest')], ['host', t('Moderator')]]),
    select(t('Valid'), 'days', periods),
  ], {}, ({ days, ...link }) => {
    const until = days && new Date(Date.now() + days * day);
    return post(path('rooms', room.id, 'links'), filled({ ...link, until }));
  }, t('Create link'));
  if (!made) return false;
  const url = made.url ?? new URL(made.path, location.href).href;
  const content = [h('p', null, rich('Anyone who has it can join until {time}.', { time: time(made.until) })),
    h('p', null, h('code', null, url))];
  if (await dialog(t('Your link'), content, t('Copy'), false)) await toClipboard(url, t('Copied the link.'));
  return false;
}
