import { get, post, edit, remove, path } from '../api.js';
import { inputsOf } from '../catalogue.js';
import { h, button, time, word } from '../dom.js';
import { head, copy, link as pageLink } from '../parts.js';
import { dialog, ask, toast } from '../dialogs.js';
import { variants } from '../choices.js';
import { picker } from '../editor.js';
import { Listing } from '../listing.js';
import { localName } from '../usernames.js';
import { customerId, customerNote, loadCustomer } from './customerfilter.js';
import { provider } from './signin.js';

export const every = 0;

const listing = new Listing('people');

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
    who.role === 'operator' && !customer && ['Customer', p => p.customerName],
    ['Role', p => roles[p.role]],
    ['Signs in with', p => [[p.hasProvider && name, p.hasPassword && (p.hasAuthenticator ? 'password and authenticator' : 'password')].filter(Boolean).join(', or ') ||
      (p.linkEndsAt ? ['invited until ', time(p.linkEndsAt)] : word('has no password yet', 'warn'))]],
    ['', p => h('div', { class: 'actions many' },
      ['member', 'receptionist'].includes(p.role) && pageLink(path('rooms', 'by', p.id), 'Rooms', { class: 'button' }),
      button('Edit', () => change(p, who)), button(p.hasPassword ? 'New password' : 'Invite again', () => link(p)),
      p.hasAuthenticator && p.id !== who.personId && button('Lost authenticator', () => lost(p)),
      p.hasProvider && p.id !== who.personId && button('Disconnect ' + name, () => disconnect(p, name)),
      p.id !== who.personId && button('Remove', () => drop(p), { class: 'danger' }))],
  ].filter(Boolean), 'Nobody can sign in yet. Invite a user to this portal.', 'Users of this portal.'),
];

const inputs = inputsOf('people');
const nameField = inputs.one('name'), emailField = inputs.one('email', { type: 'email' });

const employment = customer => [
  picker('Meetings are paid by', 'account', { path: '/accounts', filters: { customer } },
    { says: 'Its limits apply, also to dial-out. Empty: the phone’s account, or the only one.' }),
  picker('Phone', 'sipUser', { path: '/sip-users', filters: { customer }, name: user => localName(user.username) },
    { says: 'A SIP user, with its voice mail and call history. Optional.' }),
];

const role = (who, customer, person = {}) => variants('Role', 'role', [
  ['customer', 'Full access to one customer.'], ['readonly', 'Read access to one customer.'],
  ['member', 'Starts and schedules meetings, and sees only their own.', employment(customer)],
  ['receptionist', 'A member who also works the switchboard.', employment(customer)],
  who.role === 'operator' && ['operator', 'Full access to all customers.'],
].filter(Boolean).map(([value, says, fields = []]) => ({ value, text: roles[value], says, fields }))).draw({ ...person, account: person.accountName });

const belongs = customer => picker('Customer', 'customer', { path: '/customers' }, { says: 'Leave it empty for an operator.' }).draw({ customer: customer?.name });

async function invite(who, customer) {
  let person;
  const fields = [
    emailField.draw({}), nameField.draw({}),
    role(who, customer?.id), who.role === 'operator' && belongs(customer),
  ];
  const done = await dialog('Invite user', fields, 'Invite', false, async given => {
    const { customer: name, ...body } = Object.fromEntries(given);
    if (who.role === 'operator' && (name || body.role !== 'operator')) body.customerId = await customerId(name.trim());
    person = await post('/people', body);
  });
  if (done) await link(person);
}

/** link makes a link by which a person chooses a password, and sends it, or has it copied. */
async function link(person) {
  let made;
  try {
    made = await post(path('people', person.id, 'invitation'), { mail: true });
    toast(`${person.name} gets a link by e-mail.`);
  } catch (e) {
    if (e.status !== 409) throw e; // no mail is sent here
    made = await post(path('people', person.id, 'invitation'));
    const text = new URL(made.link, location.href).href;
    await dialog(`A link for ${person.name}`, [h('p', null, 'Send it yourself. It works once, until ', time(made.endsAt), '.'),
      h('p', null, h('code', null, text), copy(text, 'the link'))], 'Done');
  }
}

async function change(person, who) {
  const done = await dialog(`Edit ${person.name}`, [nameField.draw(person), emailField.draw(person),
    person.role !== 'operator' && person.id !== who.personId && role({}, person.customerId, person)], 'Save', false,
  given => edit(path('people', person.id), Object.fromEntries(given)));
  if (done) toast('Saved.');
}

async function lost(person) {
  if (!await ask(`Turn off two-factor authentication for ${person.name}?`, 'First verify that the request comes from this person.', 'Turn off', true)) return false;
  await edit(path('people', person.id), { hasAuthenticator: false });
}

async function disconnect(person, name) {
  if (!await ask(`Disconnect ${person.name} from ${name}?`, person.hasPassword ? 'The password still works.' : 'This person has no password, and will need a new invitation.', 'Disconnect', true)) return false;
  await edit(path('people', person.id), { hasProvider: false });
}

async function drop(person) {
  const effects = 'The user is signed out at once, and can no longer sign in. Their rooms and recordings stay, ' +
    'but all their codes and links stop working. To keep a room’s invitations valid, hand it over first.';
  if (!await ask(`Remove ${person.name}?`, effects, 'Remove', true)) return false;
  await remove(path('people', person.id));
  toast(`Removed ${person.name}.`);
}
