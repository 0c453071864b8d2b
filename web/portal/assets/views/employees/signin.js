// How a person signs in, and what a manager or an operator can do about it.

import { edit, path, post, Refused, remove } from '../../api.js';
import { ask, toast } from '../../dialogs.js';
import { word } from '../../dom.js';
import { t } from '../../i18n.js';
import { day } from '../../words.js';
import { showOnce } from '../office/secrets.js';

/**
 * @typedef {object} Person
 * @property {string} id
 * @property {string} name
 * @property {string} email
 * @property {string} role
 * @property {string} [accountName]
 * @property {boolean} hasPassword
 * @property {boolean} hasAuthenticator
 * @property {boolean} hasProvider
 * @property {string} [linkEndsAt]
 */

/** @type {Record<string, {text: string, says: string}>} */
export const roles = {
  member: { text: t('Member'), says: t('Has their own phone, voice mail and meetings.') },
  receptionist: { text: t('Receptionist'), says: t('A member who also works the switchboard.') },
  customer: { text: t('Manager'), says: t('Sees and changes everything of the company.') },
  readonly: { text: t('Reader'), says: t('Sees the company’s settings and calls, but cannot change them.') },
};

/** @param {Person} person */
export function signInState({ hasPassword, hasProvider, linkEndsAt }) {
  if (hasPassword || hasProvider) return t('Active');
  if (!linkEndsAt) return word(t('Not invited'), 'warn');
  return Date.parse(linkEndsAt) > Date.now() ? t('Invited') : word(t('Invitation expired'), 'warn');
}

/**
 * sendLink e-mails a link by which a person chooses a password. If no e-mail can be sent, it shows the link.
 * @param {Person} person
 */
export async function sendLink({ id, name }) {
  const invitation = path('people', id, 'invitation');
  const made = await post(invitation, { mail: true }).catch(error => {
    if (!(error instanceof Refused)) throw error;
    return post(invitation);
  });
  const advice = t('Send it yourself, so that {name} can choose a password.', { name }) + ' ' +
    t('It works once, until {day}.', { day: day(made.endsAt) });
  const show = () => showOnce(t('A link for {name}', { name }), advice, [[t('Link'), new URL(made.link, location.href).href]]);
  if (made.mailed) toast(t('{name} gets a link by e-mail.', { name }), false, [t('Show the link'), show]);
  else await show();
}

/** @param {Person} person */
export async function resetAuthenticator({ id, name }) {
  const question = t('Turn off two-factor authentication for {name}?', { name });
  if (await ask(question, t('First verify that the request comes from this person.'), t('Turn off'), true)) {
    await edit(path('people', id), { hasAuthenticator: false });
  }
}

/** @type {(person: Person, provider: string) => Promise<void>} */
export async function disconnect({ id, name, hasPassword }, provider) {
  const effect = hasPassword ? t('The password still works.') : t('This person has no password, and will need a new invitation.');
  if (await ask(t('Disconnect {name} from {provider}?', { name, provider }), effect, t('Disconnect'), true)) {
    await edit(path('people', id), { hasProvider: false });
  }
}

export const removalEffects = [
  t('They are signed out at once, and can no longer sign in.'),
  t('Their rooms and recordings stay, but all their codes and links stop working.'),
  t('To keep a room’s invitations valid, hand it over first.'),
].join(' ');

/**
 * removeSignIn reports whether the person was removed.
 * @param {Person} person
 * @param {import('../office/userform.js').User} user stays, but mails no more voice messages to the person
 */
export async function removeSignIn({ id, name, email }, user) {
  const effects = removalEffects + ' ' + t('The extension, the devices and the mailbox stay.');
  if (!await ask(t('Remove the sign-in of {name}?', { name }), effects, t('Remove sign-in'), true)) return false;
  if (user.email === email) await edit(path('sip-users', user.username), { email: '' });
  await remove(path('people', id));
  return true;
}
