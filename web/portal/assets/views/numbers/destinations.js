// Where an access number can lead: the fields of each kind of destination, and the properties of the number that they give.

import { get, path } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { picker, readAs, section } from '../../editor.js';
import { FieldError } from '../../fielderrors.js';
import { query } from '../../listing.js';
import { localName } from '../../usernames.js';
import { telephone } from '../../words.js';
import { onlyAccount } from '../office/frame.js';

/** @typedef {import('../../editor.js').Values} Values */

/** @typedef {import('../../choices.js').Variant & {body: (form: Values, old: Values) => Values | Promise<Values>}} Destination */

const inputs = inputsOf('numbers');

const required = { required: true };

const conferenceSettings = section('More settings',
  readAs('conference', ...inputs.section('conference', i => i.path === 'languages' && { rows: 2 })));

const redirects = section('Redirects', readAs('redirects', ...inputs.section('redirects')));

/** @type {(form: Values, properties: Values) => Values} */
const conference = (form, properties) => ({ application: 'conference', ...form.conference, ...properties });

/** @type {(forwarding: Values) => Values} */
const forward = forwarding => ({ application: 'forward', forwarding });

/**
 * @param {{customer?: string}} filters narrow the suggestions to one customer. They may change while the form is open
 * @returns {Destination[]}
 */
export const destinations = filters => [{
  value: 'rooms', text: 'Rooms, by access code', says: 'Callers enter the access code of a room.',
  fields: [
    picker('Code space', 'codeSpace', { path: '/numbers', filters, name: n => asksForCodes(n) ? n.codeSpace : '' },
      { says: 'Numbers with the same code space reach the same rooms. Empty: a code space of its own.' }),
    conferenceSettings,
  ],
  body: (form, old) => conference(form, { roomId: '', codeSpace: form.codeSpace || old.number }),
}, {
  value: 'customer', text: 'The customer’s choice', says: 'Its manager leads it to a user, a group, a menu, opening hours or a room.',
  fields: [
    picker('Paying account', 'account', { path: '/accounts', filters }, { says: 'Empty: the customer’s only account.' }), redirects,
  ],
  async body(form) {
    const account = form.account || form.customerId && await onlyAccount(form.customerId);
    if (!account) throw new FieldError('account', 'Choose the account that pays for the number.');
    return forward({ account, ...form.redirects });
  },
}, {
  value: 'room', text: 'One room', says: 'Callers join as guests, without an access code.',
  fields: [picker('Room', 'room', { path: '/rooms', filters }, required), conferenceSettings],
  body: async (form, old) => conference(form, { roomId: keeps(form, old, 'room') ? old.roomId : await roomID(form) }),
}, {
  value: 'user', text: 'SIP user', says: 'Calls are forwarded to the user’s phones. The user’s account pays.',
  fields: [picker('SIP user', 'user', { path: '/sip-users', filters, name: u => u.username }, required)],
  async body(form) {
    const user = await get(path('sip-users', form.user));
    return forward({ account: user.accountId, contact: `sip:${localName(user.username)}@${user.realm}` });
  },
}, {
  value: 'group', text: 'Ring group, queue, opening hours or menu', says: 'Calls are forwarded to the group. Its account pays.',
  fields: [picker('Group', 'group', { path: '/groups', filters }, required)],
  body: async form => forward(await groupForwarding(form)),
}, {
  value: 'forward', text: 'Phone number or SIP address', says: 'Calls are forwarded.',
  fields: [inputs.one('forwarding.contact'), picker('Paying account', 'account', { path: '/accounts', filters }, required), redirects],
  body: form => forward({ account: form.account, contact: form.contact, ...form.redirects }),
}, {
  value: 'program', text: 'Application', says: 'A script or the customer’s server controls the calls.',
  fields: [picker('Application', 'program', { path: '/applications', filters }, required)],
  body: (form, old) => ({ application: 'program', applicationId: keeps(form, old, 'program') ? old.applicationId : form.program }),
}, {
  value: 'callback', text: 'Callback', says: 'Calls are not answered. Callers who are listed under Callbacks are called back.',
  fields: [],
  body: () => ({ application: 'callback' }),
}];

/** @param {Values} n */
export const asksForCodes = n => n.application === 'conference' && !n.roomId;

/**
 * formValues returns what the form shows of a number.
 * @param {Values} n
 * @returns {Values}
 */
export const formValues = n => ({
  ...n, ...n.forwarding, number: telephone(n.number ?? ''), customer: n.customerName ?? '', language: n.language || 'en',
  leadsTo: n.application === 'conference' ? (n.roomId ? 'room' : 'rooms') : n.destination ? 'customer' : n.application,
  room: n.roomName, program: n.applicationName, account: n.accountName, contact: n.forwarding?.contact.replace(/^tel:/, ''),
});

/**
 * keeps reports whether the form still names the old object, whose name other customers may use too.
 * @type {(form: Values, old: Values, field: string) => boolean}
 */
const keeps = (form, old, field) => [field, 'customer'].every(name => form[name] === formValues(old)[name]);

/** @param {Values} form */
async function roomID({ room, customerId }) {
  const { items } = await get('/rooms' + query({ name: room, customer: customerId, limit: '2' }));
  if (items.length === 0) throw new FieldError('room', `There is no room named ${room}${customerId ? ' for this customer' : ''}.`);
  if (items.length > 1) {
    throw new FieldError('room', `Several rooms are named ${room}. ${customerId ? 'Rename one of them.' : 'Choose the customer.'}`);
  }
  return items[0].id;
}

/** @param {Values} form */
async function groupForwarding({ group: name, customerId }) {
  const group = await get(path('groups', name) + query({ customer: customerId }));
  // Groups are in the realm of the users.
  const { items: [user] } = await get('/sip-users' + query({ customer: group.customerId, search: group.members[0], limit: '1' }));
  if (!user) throw new Error(`${group.customerName} has no SIP users. Select “The customer’s choice”, and then press Destination.`);
  return { account: group.accountId, contact: `sip:${group.extension || encodeURIComponent(group.name)}@${user.realm}` };
}
