// The page of one employee.

import { all, get, path } from '../../api.js';
import { button, h, time } from '../../dom.js';
import { fold } from '../../forms.js';
import { t } from '../../i18n.js';
import { facts, head, link, panel } from '../../parts.js';
import { loadOutsideCalls } from '../accounts/outsidecalls.js';
import { userCallsPanel } from '../calllog/userpanel.js';
import { displayName } from '../../usernames.js';
import { telephone } from '../../words.js';
import { keptFor } from '../calllog/kept.js';
import { chooseNumber, mayLead } from '../numbers/lead.js';
import { createCallLink } from '../office/calllinks.js';
import { devicesPanel } from '../office/devices.js';
import { backTo } from '../office/frame.js';
import { editUser } from '../office/userform.js';
import {
  actions, callingFacts, forwardingPanel, loadSettings, pbxPanel, phonesPanel, registration, speedDialPanel, voiceMailState,
} from '../office/userpanels.js';
import { registrationTable } from '../registrations.js';
import { provider } from '../signin.js';
import { companyPath, employeePage, isMe, numberList } from './employee.js';
import { addExtension, addSignIn, editEmployee, linkPhone, removeEmployee } from './form.js';
import { disconnect, removeSignIn, resetAuthenticator, roles, sendLink, signInState } from './signin.js';

/** @typedef {import('./employee.js').Employee} Employee */
/** @typedef {import('../office/userform.js').User} User */
/** @typedef {Awaited<ReturnType<typeof loadPhone>>} Phone */
/** @typedef {{employee: Employee, phone?: Phone, providerName?: string}} Detail */

const maxNumbers = 10_000, keptNumbers = keptFor(60_000);
let numberChanges = 0;

/** @param {User} user */
async function loadPhone(user) {
  const [settings, mailbox, numbers] = await Promise.all([loadSettings(user.username), get(path('sip-users', user.username, 'mailbox')),
    keptNumbers(String(numberChanges), () => all('/numbers', maxNumbers)), loadOutsideCalls([user])]);
  const isOwn = (/** @type {import('../../editor.js').Values} */ { destination: to }) => to?.kind === 'user' && to.id === user.username;
  const otherNumbers = numbers.filter(n => n.destination && mayLead(n) && !isOwn(n));
  return { ...settings, user, mailbox, numbers: numbers.filter(isOwn).map(n => telephone(n.number)), otherNumbers };
}

/** @type {(name: string) => Promise<Detail>} */
export async function loadEmployee(name) {
  /** @type {Employee} */
  const employee = await get(await companyPath('employees', name));
  const { sipUser, person } = employee;
  const [phone, providerName] = await Promise.all([sipUser && loadPhone(sipUser), person?.hasProvider ? provider() : undefined]);
  return { employee, phone, providerName };
}

/** @param {Detail} detail */
function signInPanel({ employee, providerName = 'OpenID Connect' }) {
  const { person, sipUser } = employee, other = !isMe(employee);
  if (!person) {
    return !sipUser?.pbx && panel(t('Sign-in'),
      h('p', { class: 'soft' }, t('With an e-mail address, one password opens the browser phone, voice mail and meetings.')),
      actions(button(t('Invite'), () => addSignIn(employee))));
  }
  const keepOnlyPhone = async (/** @type {User} */ user) => {
    if (await removeSignIn(person, user)) location.replace('#' + employeePage(user.username));
  };
  return panel(t('Sign-in'),
    facts([
      [t('Role'), roles[person.role].text], [t('Status'), signInState(person)], [t('Link valid until'), time(person.linkEndsAt)],
      [t('Second factor'), person.hasAuthenticator ? t('On') : t('Off')], [t('Single sign-on'), person.hasProvider ? providerName : ''],
    ]),
    actions(button(person.hasPassword ? t('New password link') : t('Invite again'), () => sendLink(person)),
      other && person.hasAuthenticator && button(t('Lost authenticator'), () => resetAuthenticator(person)),
      other && person.hasProvider &&
        button(t('Disconnect {provider}', { provider: providerName }), () => disconnect(person, providerName)),
      link(path('rooms', 'by', person.id), t('Rooms'), { class: 'button' }),
      other && sipUser && button(t('Remove sign-in'), () => keepOnlyPhone(sipUser))));
}

/** @param {Employee} employee */
const noPhonePanel = employee => panel(t('Extension and numbers'),
  h('p', { class: 'soft' }, t('With an extension come a mailbox and a phone in the browser.')),
  actions(button(t('Add extension'), () => addExtension(employee), { class: 'main' }),
    button(t('Use an existing phone'), () => linkPhone(employee))));

/** @param {Phone} phone */
const extensionPanel = ({ user, numbers, otherNumbers }) => panel(t('Extension and numbers'),
  facts([[t('Extension'), user.extension ?? t('None')], [t('Numbers'), numberList(numbers) || t('None')], ...callingFacts(user)]),
  actions(button(t('Phone settings'), () => editUser(user)),
    otherNumbers.length > 0 && button(t('Lead a number here'),
      () => chooseNumber(displayName(user), { user: user.username }, otherNumbers).then(() => numberChanges++)),
    button(t('Call link'), () => createCallLink(user, { to: user.username, name: user.name }))));

/** @param {Phone} phone */
const mailboxPanel = ({ user, mailbox }) => panel(t('Mailbox'),
  facts([
    [t('Voice mail'), voiceMailState(user)], [t('New messages'), mailbox.new],
    [t('Greeting'), mailbox.greetingSeconds ? t('Personal greeting') : t('Standard greeting')],
  ]),
  actions(link(path('voicemail', user.username), t('Open the mailbox'), { class: 'button' })));

/** @param {Detail} detail */
export function drawEmployee(detail) {
  const { employee, phone } = detail;
  return [
    backTo('/employees', t('Employees')),
    head(employee.name, !isMe(employee) && button(t('Remove'), () => removeEmployee(employee, phone?.numbers), { class: 'danger' }),
      button(t('Edit'), () => editEmployee(employee), { class: 'main' })),
    h('p', { class: 'soft employee-summary' }, phone && registration(phone.user), h('span', null, employee.person?.email),
      employee.shared && h('span', null, t('Shares this phone with a colleague'))),
    h('div', { class: 'employee-panels' }, phone ? extensionPanel(phone) : noPhonePanel(employee), signInPanel(detail),
      phone && [pbxPanel(phone.user), mailboxPanel(phone), forwardingPanel(phone)]),
    phone && [
      userCallsPanel(phone.calls),
      phone.devices && devicesPanel(phone.user, phone.devices.items), phonesPanel(phone.user), speedDialPanel(phone),
      phone.registrations && fold(t('Registration history'), registrationTable(phone.registrations)),
    ],
  ];
}
