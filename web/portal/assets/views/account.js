import { get, post, put, remove, path } from '../api.js';
import { h, button, table, time } from '../dom.js';
import { head, panel, facts } from '../parts.js';
import { ask, dialog, toast } from '../dialogs.js';
import { qrCode } from '../qrcode.js';
import { provider, goTo } from './signin.js';

export const every = 0;

export async function load() {
  const who = await get('/session');
  if (who.kind !== 'person') return { who };
  const [sessions, name] = await Promise.all([get('/sessions'), provider()]);
  return { who, sessions: sessions.items, name };
}

const roles = { operator: 'operator', customer: 'manager', readonly: 'reader' };

export const draw = ({ who, sessions, name }) => [
  head('My account'),
  panel('Profile', facts([['Name', who.name], ['E-mail address', who.email], ['Customer', who.customerName], ['Role', roles[who.role]]])),
  who.kind === 'person' ? [
    panel('Signing in',
      who.hasPassword && h('p', null, who.hasAuthenticator ? 'You sign in with your password and an authenticator code.' : 'You sign in with your password. An authenticator app adds a second factor.'),
      who.hasProvider && h('p', null, `You sign in with ${name ?? 'a provider that is no longer configured'}${who.hasPassword ? ', too' : ''}.`),
      who.hasPassword && h('div', { class: 'actions' }, button('Change password', changePassword),
        who.hasAuthenticator ? button('Turn off two-factor authentication', withoutCodes) : button('Use an authenticator', withCodes),
        who.hasProvider ? button('Disconnect ' + (name ?? 'it'), () => disconnect(name)) : name && button(`Sign in with ${name}, too`, () => connect(name)))),
    panel('Sessions', table('Sign out any device that you do not recognize.', [
      ['Device', one => device(one.device)],
      ['Since', one => time(one.createdAt)],
      ['Expires if idle', one => time(one.endsAt)],
      ['', one => one.current ? 'this session' : button('Sign out', () => remove(path('sessions', one.id)))],
    ], sessions, '')),
  ] : h('p', null, 'You have not signed in as a person, so there is nothing to change here. ', h('a', { href: '#/signin' }, 'Sign in')),
];

/** device is what a browser calls itself, in the words that people know it by, and its address. */
function device(text) {
  const browser = [['Edg/', 'Edge'], ['OPR/', 'Opera'], ['Firefox/', 'Firefox'], ['Chrome/', 'Chrome'], ['Safari/', 'Safari']].find(([mark]) => text.includes(mark))?.[1];
  const system = [['Android', 'Android'], ['iPhone', 'iPhone'], ['iPad', 'iPad'], ['Windows', 'Windows'], ['Mac OS', 'Mac'], ['Linux', 'Linux']].find(([mark]) => text.includes(mark))?.[1];
  return browser && system ? `${browser} on ${system}, ${text.slice(text.lastIndexOf(' ') + 1)}` : text;
}

const field = (name, title, attributes) => h('label', null, title, h('input', { name, required: true, ...attributes }));
const password = () => field('password', 'Your password', { type: 'password', autocomplete: 'current-password' });

async function changePassword() {
  const done = await dialog('Change password', [password(),
    field('new', 'New password (at least 10 characters)', { type: 'password', autocomplete: 'new-password', minlength: 10 })], 'Change', false,
  given => put('/session/password', { old: given.get('password'), new: given.get('new') }));
  if (done) toast('Password changed. Your other sessions have ended.');
}

async function withCodes() {
  const made = await post('/session/authenticator');
  let codes;
  const done = await dialog('Use an authenticator', [
    h('p', null, 'Scan this with an authenticator app, or ', h('a', { href: made.url }, 'open it on this device'), '. Then type the code that it shows.'),
    qrCode(made.qr, 'QR code of the secret below'),
    h('p', null, 'Without a camera, type ', h('code', null, made.secret)),
    field('code', 'Code', { autocomplete: 'one-time-code', inputmode: 'numeric' }), password()], 'Use it', false,
  async given => { ({ codes } = await put('/session/authenticator', { secret: made.secret, code: given.get('code'), password: given.get('password') })); });
  if (done) await dialog('Save these recovery codes', [
    h('p', null, 'Each can be used once if you lose your phone. They are not shown again.'),
    h('pre', null, codes.join('\n'))], 'I have them');
}

async function withoutCodes() {
  const done = await dialog('Turn off two-factor authentication?', password(), 'Turn off', true, given => put('/session/authenticator', { password: given.get('password') }));
  if (done) toast('You now sign in with your password only.');
}

const connect = name => dialog(`Sign in with ${name}, too`, [h('p', null, 'Sign in at the provider to connect your account. Your other sessions will end.'), password()], 'Continue', false,
  given => goTo('/session/identity', { password: given.get('password') }));

async function disconnect(name) {
  if (!await ask('Sign in with your password only?', 'Your other sessions will end.', 'Disconnect', true)) return false;
  await remove('/session/identity');
  toast(`You do not sign in with ${name ?? 'the provider'} any more.`);
}
