import { get, post, edit, path } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { h, button, time, word } from '../dom.js';
import { head, link } from '../parts.js';
import { dialog, toast } from '../dialogs.js';
import { variants } from '../choices.js';
import { picker, removeObject } from '../editor.js';
import { Listing } from '../listing.js';
import { localName } from '../usernames.js';
import { customerId, customerNote, loadCustomer } from './customerfilter.js';
import { disconnect, removalEffects, resetAuthenticator, sendLink } from './employees/signin.js';
import { provider } from './signin.js';

export const every = 0;

const listing = new Listing('Search people');

export async function load(what, id) {
  const [who, people, customer, name] = await Promise.all([get('/session'), listing.load('/people', { customer: id }), loadCustomer(what, id), provider()]);
  return { who, people, customer, name };
}

const roles = { operator: 'Operator', customer: 'Manager', readonly: 'Reader', member: 'Member', receptionist: 'Receptionist' };

export const draw = ({ who, people, customer, name = 'a provider' }) => [
  head('People', button('Invite user', () => invite(who, customer), { class: 'main' })),
  customerNote(customer, 'people'),
  listing.draw(people, [
    ['Name', p => p.name],
    ['E-mail address', p => p.email],
    !customer && ['Customer', p => p.customerName],
    ['Role', p => roles[p.role]],
    ['Signs in with', p => [[p.hasProvider && name, p.hasPassword && (p.hasAuthenticator ? 'password and authenticator' : 'password')].filter(Boolean).join(', or ') ||
      (p.linkEndsAt ? ['invited until ', time(p.linkEndsAt)] : word('has no password yet', 'warn'))]],
    ['', p => h('div', { class: 'actions many' },
      ['member', 'receptionist'].includes(p.role) && link(path('rooms', 'by', p.id), 'Rooms', { class: 'button' }),
      button('Edit', () => change(p, who)), button(p.hasPassword ? 'New password' : 'Invite again', () => sendLink(p)),
      p.hasAuthenticator && p.id !== who.personId && button('Lost authenticator', () => resetAuthenticator(p)),
      p.hasProvider && p.id !== who.personId && button('Disconnect ' + name, () => disconnect(p, name)),
      p.id !== who.personId && button('Remove', () => removeObject(p.name, path('people', p.id), removalEffects), { class: 'danger' }))],
  ].filter(Boolean), 'Nobody can sign in yet. Invite a user to this portal.', 'Users of this portal.'),
];

const inputs = inputsOf('people');
const nameField = inputs.one('name'), emailField = inputs.one('email', { type: 'email' });

const phone = customer => picker('Phone', 'sipUser', { path: '/sip-users', filters: { customer }, name: user => localName(user.username) },
  { says: 'A SIP user, with its voice mail and call history. Optional.' });

const employment = customer => [
  picker('Meetings are paid by', 'account', { path: '/accounts', filters: { customer } },
    { says: 'Its limits apply, also to dial-out. Empty: the phone’s account, or the only one.' }),
  phone(customer),
];

const role = (who, customer, person = {}) => variants('Role', 'role', [
  ['customer', 'Full access to one customer.', [phone(customer)]], ['readonly', 'Read access to one customer.', [phone(customer)]],
  ['member', 'Starts and schedules meetings, and sees only their own.', employment(customer)],
  ['receptionist', 'A member who also works the switchboard.', employment(customer)],
  who.role === 'operator' && ['operator', 'Full access to all customers.'],
].filter(Boolean).map(([value, says, fields = []]) => ({ value, text: roles[value], says, fields }))).draw({ ...person, account: person.accountName });

const belongs = customer => picker('Customer', 'customer', { path: '/customers' }, { says: 'Leave it empty for an operator.' }).draw({ customer: customer?.name });

async function invite(who, customer) {
  let person;
  const fields = [
    emailField.draw({}), nameField.draw({}),
    role(who, customer?.id), belongs(customer),
  ];
  const done = await dialog('Invite user', fields, 'Invite', false, async given => {
    const { customer: name, ...body } = Object.fromEntries(given);
    if (name || body.role !== 'operator') body.customerId = await customerId(name.trim());
    person = await post('/people', body);
  });
  if (done) await sendLink(person);
}

async function change(person, who) {
  const done = await dialog(`Edit ${person.name}`, [nameField.draw(person), emailField.draw(person),
    person.role !== 'operator' && person.id !== who.personId && role({}, person.customerId, person)], 'Save', false,
  given => edit(path('people', person.id), Object.fromEntries(given)));
  if (done) toast('Saved.');
}
