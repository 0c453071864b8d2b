import { get, post, put, remove, path } from '../api.js';
import { h, button, table, time } from '../dom.js';
import { head, panel, facts } from '../parts.js';
import { ask, dialog, toast } from '../dialogs.js';
import { qrCode } from '../qrcode.js';
import { provider, goTo } from './signin.js';
import { field } from './signin/credentials.js';
import { rich, t } from '../i18n.js';

export const every = 0;

export async function load() {
  const who = await get('/session');
  if (who.kind !== 'person') return { who };
  const [sessions, name] = await Promise.all([get('/sessions'), provider()]);
  return { who, sessions: sessions.items, name };
}

const roles = { operator: 'operator', customer: t('manager'), readonly: t('reader'), member: t('member'), receptionist: t('receptionist') };

export const draw = ({ who, sessions, name }) => [
  head(t('My account')),
  panel(t('Profile'), facts([[t('Name'), who.name], [t('E-mail address'), who.email], [t('Customer'), who.customerName], [t('Role'), roles[who.role]]])),
  who.kind === 'person' ? [
    panel(t('Signing in'),
      who.hasPassword && h('p', null, who.hasAuthenticator ? t('You sign in with your password and an authenticator code.') : t('You sign in with your password. An authenticator app adds a second factor.')),
      who.hasProvider && h('p', null, providerNote(name, who.hasPassword)),
      who.hasPassword && h('div', { class: 'actions' }, button(t('Change password'), changePassword),
        who.hasAuthenticator ? button(t('Turn off two-factor authentication'), withoutCodes) : button(t('Use an authenticator'), withCodes),
        who.hasProvider ? button(name ? t('Disconnect {provider}', { provider: name }) : t('Disconnect'), () => disconnect(name))
          : name && button(t('Sign in with {provider}, too', { provider: name }), () => connect(name)))),
    panel(t('Sessions'), table(t('Sign out any device that you do not recognize.'), [
      [t('Device'), one => device(one.device)],
      [t('Since'), one => time(one.createdAt)],
      [t('Expires if idle'), one => time(one.endsAt)],
      ['', one => one.current ? t('this session') : button(t('Sign out'), () => remove(path('sessions', one.id)))],
    ], sessions, '')),
  ] : h('p', null, t('You have not signed in as a person, so there is nothing to change here.'), ' ', h('a', { href: '#/signin' }, t('Sign in'))),
];

function providerNote(provider, hasPassword) {
  if (!provider) return t('You sign in with a provider that is no longer configured.');
  return hasPassword ? t('You sign in with {provider}, too.', { provider }) : t('You sign in with {provider}.', { provider });
}

/** device is what a browser calls itself, in the words that people know it by, and its address. */
function device(text) {
  const browser = [['Edg/', 'Edge'], ['OPR/', 'Opera'], ['Firefox/', 'Firefox'], ['Chrome/', 'Chrome'], ['Safari/', 'Safari']].find(([mark]) => text.includes(mark))?.[1];
  const system = [['Android', 'Android'], ['iPhone', 'iPhone'], ['iPad', 'iPad'], ['Windows', 'Windows'], ['Mac OS', 'Mac'], ['Linux', 'Linux']].find(([mark]) => text.includes(mark))?.[1];
  return browser && system ? t('{browser} on {system}, {address}', { browser, system, address: text.split(' ').at(-1) }) : text;
}

const password = () => field('password', t('Your password'), { type: 'password', autocomplete: 'current-password', 'data-field': 'old' });

async function changePassword() {
  const done = await dialog(t('Change password'), [password(),
    field('new', t('New password (at least 10 characters)'), { type: 'password', autocomplete: 'new-password', minlength: 10 })], t('Change'), false,
  given => put('/session/password', { old: given.get('password'), new: given.get('new') }));
  if (done) toast(t('Password changed. Your other sessions have ended.'));
}

async function withCodes() {
  const made = await post('/session/authenticator');
  let codes;
  const done = await dialog(t('Use an authenticator'), [
    h('p', null, t('Scan this with an authenticator app. Then type the code that it shows.'), ' ',
      h('a', { href: made.url }, t('Open it on this device'))),
    qrCode(made.qr, t('QR code of the secret below')),
    h('p', null, rich('Without a camera, type {secret}', { secret: h('code', null, made.secret) })),
    field('code', t('Code'), { autocomplete: 'one-time-code', inputmode: 'numeric' }), password()], t('Use it'), false,
  async given => { ({ codes } = await put('/session/authenticator', { secret: made.secret, code: given.get('code'), password: given.get('password') })); });
  if (done) await dialog(t('Save these recovery codes'), [
    h('p', null, t('Each can be used once if you lose your phone. They are not shown again.')),
    h('pre', null, codes.join('\n'))], t('I have them'));
}

async function withoutCodes() {
  const done = await dialog(t('Turn off two-factor authentication?'), password(), t('Turn off'), true, given => put('/session/authenticator', { password: given.get('password') }));
  if (done) toast(t('You now sign in with your password only.'));
}

const connect = name => dialog(t('Sign in with {provider}, too', { provider: name }), [h('p', null, t('Sign in at the provider to connect your account. Your other sessions will end.')), password()], t('Continue'), false,
  given => goTo('/session/identity', { password: given.get('password') }));

async function disconnect(name) {
  if (!await ask(t('Sign in with your password only?'), t('Your other sessions will end.'), t('Disconnect'), true)) return false;
  await remove('/session/identity');
  toast(name ? t('You do not sign in with {provider} any more.', { provider: name }) : t('You now sign in with your password only.'));
}
