// The dialogs that add, edit and remove an employee.

import { all, edit, get, path, post } from '../../api.js';
import { variants } from '../../choices.js';
import { toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { editObject, filled, picker, removeObject, select, text } from '../../editor.js';
import { FieldError } from '../../fielderrors.js';
import { changed } from '../../forms.js';
import { t } from '../../i18n.js';
import { localName } from '../../usernames.js';
import { accountField } from '../office/frame.js';
import { showPhoneSettings } from '../office/secrets.js';
import { extensionField } from '../office/userform.js';
import { companyPath, isMe, numberList } from './employee.js';
import { removalEffects, roles, sendLink } from './signin.js';

/** @typedef {import('./employee.js').Employee} Employee */
/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('../../editor.js').Values} Values */

const nameField = text(t('Name'), 'name', { required: true, maxlength: 64, autocomplete: 'off' });

/** @param {import('../../editor.js').Attributes} attributes */
const emailField = attributes => text(t('E-mail address'), 'email', { type: 'email', autocomplete: 'off', ...attributes });

const roleField = variants(t('Role'), 'role', Object.entries(roles).map(([value, role]) => ({ ...role, value, fields: [] })));

/** @type {(sentence: string) => Field} */
const note = sentence => ({ draw: () => h('p', { class: 'soft' }, sentence), read: () => ({}) });

/**
 * payerField is false if the company has only one account.
 * @param {string} says
 * @returns {Promise<Field | false>}
 */
async function payerField(says) {
  /** @type {import('../../listing.js').Page<{name: string}>} */
  const { items, next } = await get('/accounts?limit=50');
  if (next) return accountField(undefined, { says });
  return items.length > 1 && select(t('Account'), 'account', items.map(a => [a.name, a.name]), { says });
}

/** @returns {Promise<[{extension?: string}, Field | false]>} */
const loadDefaults = async () =>
  Promise.all([get(await companyPath('employee-defaults')), payerField(t('It pays for the employee’s calls and meetings.'))]);

/** @type {(employee: Employee, changes: Values) => Promise<Employee>} */
const save = async ({ id }, changes) => edit(await companyPath('employees', id), changes);

/** @param {Values} values */
async function create({ account, ...values }) {
  if (values.extension) return post(await companyPath('employees'), filled({ ...values, account }));
  if (!values.email) throw new FieldError('email', t('Enter an e-mail address, an extension, or both.'));
  const ownsRooms = values.role === 'member' || values.role === 'receptionist';
  return { person: await post('/people', filled({ ...values, account: ownsRooms ? account : '' })) };
}

export async function addEmployee() {
  const [defaults, payer] = await loadDefaults();
  const fields = [
    nameField, emailField({ says: t('For the invitation and for voice messages. Leave it empty for a phone without a sign-in.') }),
    defaults.extension ? extensionField({ says: t('Colleagues dial it. Leave it empty for somebody who needs no phone.') })
      : note(t('Only the operator can add extensions.')),
    roleField, payer,
  ];
  const added = await editObject(t('New employee'), fields, defaults, create, t('Add employee'));
  if (added) await (added.person ? sendLink(added.person) : showPhoneSettings(added.phoneSettings));
}

/** @param {Employee} employee */
export async function editEmployee(employee) {
  const { name, person, sipUser } = employee, othersSignIn = Boolean(person) && !isMe(employee);
  const account = person?.accountName ?? sipUser?.accountName;
  const old = { name, email: person?.email, role: person?.role, extension: sipUser?.extension ?? '', account };
  const fields = [
    nameField, Boolean(person) && emailField({ required: true }), Boolean(sipUser) && extensionField(), othersSignIn && roleField,
    othersSignIn && await payerField(t('It pays for the meetings of a member or a receptionist.')),
  ];
  const saved = await editObject(t('Edit {name}', { name }), fields, old, values => save(employee, changed(old, values) ?? {}));
  if (!saved) return;
  toast(t('Saved.'));
  const now = saved.person; // a new address or role ends an open invitation
  if (now && person?.linkEndsAt && !now.linkEndsAt && !now.hasPassword) await sendLink(now);
}

/** @param {Employee} employee has no person */
export async function addSignIn(employee) {
  const saved = await editObject(t('Invite {name}', { name: employee.name }), [emailField({ required: true }), roleField],
    { email: employee.sipUser?.email }, values => save(employee, values), t('Invite'));
  if (saved?.person) await sendLink(saved.person);
}

const signsInAgain = (/** @type {Employee} */ employee) =>
  note(isMe(employee) ? t('Afterwards you sign in again.') : t('Afterwards the employee signs in again.'));

/** @param {Employee} employee has no SIP user */
export async function addExtension(employee) {
  const [defaults, payer] = await loadDefaults();
  if (!defaults.extension) throw new Error(t('Only the operator can add extensions.'));
  const fields = [extensionField({ required: true }), payer, signsInAgain(employee)];
  await editObject(t('An extension for {name}', { name: employee.name }), fields,
    { ...defaults, account: employee.person?.accountName }, values => save(employee, values), t('Add extension'));
}

/** @param {Employee} employee has no SIP user */
export async function linkPhone(employee) {
  const phone = picker(t('Phone'), 'sipUser', { path: '/sip-users', name: user => localName(user.username) },
    { required: true, says: t('The two entries become one. The employee gets that phone’s voice mail and calls.') });
  await editObject(t('Use an existing phone'), [phone, signsInAgain(employee)], {}, values => edit(path('people', employee.id), values));
}

/**
 * groupsLeadingTo returns the names of the groups, menus and opening hours that send calls to a user or its mailbox.
 * @param {{username: string, extension?: string}} user
 */
async function groupsLeadingTo({ username, extension }) {
  const names = [username, localName(username), extension].flatMap(name => name || []);
  const isUser = (to = '') => names.some(name => to === name || /^[*#]/.test(to) && to.endsWith(name));
  return (await all('/groups')).filter(({ members, fallback, menu, hours }) =>
    [...members, fallback, ...Object.values(menu?.choices ?? {}), hours?.open, hours?.closed, hours?.holiday].some(isUser))
    .map(group => group.name);
}

/** @type {(employee: Employee, numbers?: string[]) => Promise<boolean>} */
export async function removeEmployee({ id, name, person, sipUser, shared }, numbers = []) {
  const ofPhone = shared ? t('The phone stays, because a colleague uses it too. Reset its password.')
    : t('The phones and devices stop working, and the voice messages are deleted.');
  const ofNumbers = numbers.length > 0 && !shared &&
    t('Calls to {numbers} are refused until you choose another destination.', { numbers: numberList(numbers) });
  const groups = sipUser && !shared ? await groupsLeadingTo(sipUser) : [];
  const ofGroups = groups.length > 0 && t('These lose a destination, so check them afterwards: {names}.', { names: groups.join(', ') });
  const effects = [sipUser && ofPhone, ofNumbers, ofGroups, person && removalEffects].filter(Boolean).join(' ');
  if (await removeObject(name, await companyPath('employees', id), effects)) location.hash = '/employees';
  return false;
}
