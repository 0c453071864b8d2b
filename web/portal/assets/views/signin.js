// What somebody sees who has not signed in.

import { get, post, put } from '../api.js';
import { h, button } from '../dom.js';
import { toast } from '../dialogs.js';
import { rich, t } from '../i18n.js';
import { announce } from '../session.js';
import { alert, asPerson, asPhone, asToken, field, form, providerWindow } from './signin/credentials.js';

let byToken = false; // somebody would rather give an API token
const asSIPUser = 'conclave-sip-user'; // in localStorage: this browser gets the form of SIP users

/** draw makes the page that asks who somebody is; problem says why an API token did not do. */
export async function draw(problem) {
  const answer = new URLSearchParams(location.search);
  if (answer.has('state')) return comeBack(answer);
  const [page, secret] = location.hash.replace(/^#\//, '').split('/');
  if (page === 'welcome') return welcome(secret);
  if (page === 'forgotten') return forgotten();
  if (page === 'signin' && secret === 'phone') return withSIPPassword();
  if (!problem && page !== 'signin' && localStorage.getItem(asSIPUser)) return withSIPPassword();
  byToken ||= Boolean(problem);
  return byToken ? withToken(problem) : withPassword(await provider());
}

const withPassword = (provider, problem) => form('password', async fields => {
  if (!await asPerson.submit(fields)) return false;
  localStorage.removeItem(asSIPUser);
  return location.hash === '#/signin' ? leave() : true; // the frame shows where the address leads
},
h('h1', null, t('Sign in')),
asPerson.fields(),
alert(problem),
h('button', { class: 'main' }, t('Sign in')),
byProvider(provider),
h('p', null, h('a', { href: '#/forgotten' }, t('Forgotten your password?'))),
h('p', null, h('a', { href: '#/signin/phone' }, t('Sign in to your phone’s voice mail and settings'))),
button(t('Use an API token'), () => { byToken = true; }, { class: 'plain' }));

const withSIPPassword = () => form('sip-user', async fields => {
  if (!await asPhone.submit(fields)) return false;
  localStorage.setItem(asSIPUser, 'yes');
  return location.hash.startsWith('#/signin') ? leave() : true;
},
h('h1', null, t('Sign in')),
h('p', null, t('Use your phone’s user name and password. With a SIP domain, write name@domain.'), ' ',
  t('If you do not have them, ask your administrator.')),
asPhone.fields(),
alert(),
h('button', { class: 'main' }, t('Sign in')),
h('p', null, h('a', { href: '#/signin' }, t('Sign in with an e-mail address'))));

const withToken = problem => form('token', async fields => {
  await asToken.submit(fields);
  localStorage.removeItem(asSIPUser);
  return location.hash === '#/signin' ? leave() : true;
},
h('h1', null, t('Sign in')),
h('p', null, rich('An operator creates tokens with {command}.', { command: h('code', null, 'conclave tokens add') }), ' ',
  t('This tab keeps yours until it is closed.')),
asToken.fields(),
alert(problem),
h('button', { class: 'main' }, t('Sign in')),
button(t('Use a password'), () => { byToken = false; }, { class: 'plain' }));

const forgotten = () => form('forgotten', async fields => {
  await post('/session/forgotten', { email: fields.email.value });
  toast(t('If we know this address, an e-mail is on its way.'));
  return leave();
},
h('h1', null, t('Forgotten your password?')),
h('p', null, t('We will e-mail you a link for choosing a new password.')),
field('email', t('E-mail address'), { type: 'email', autocomplete: 'username' }),
alert(),
h('button', { class: 'main' }, t('Send the link')),
h('p', null, h('a', { href: '#/' }, t('Back'))));

const failed = (title, problem, href, next) => h('div', { class: 'signin', key: 'failed' }, h('h1', null, title), alert(problem), h('p', null, h('a', { href }, next)));

async function welcome(secret) {
  let person;
  const other = await provider();
  try {
    person = await post('/session/link', { secret });
  } catch (e) {
    return failed(t('This link does not work'), e.message, '#/', t('Sign in'));
  }
  return form('welcome', async fields => {
    const password = fields.password.value;
    await put('/session/link', { secret, password });
    const answer = await post('/session', { email: person.email, password });
    toast(answer.codeNeeded ? t('Your password is set. Sign in with it.') : t('Your password is set.'));
    return leave();
  },
  h('h1', null, t('Welcome, {name}', person)),
  h('p', null, t('Choose a password of at least 10 characters, such as four words.'), ' ',
    other && t('Or sign in with {provider}, without a password here.', { provider: other })),
  field('email', t('E-mail address'), { value: person.email, readonly: true, autocomplete: 'username' }),
  field('password', t('Password'), { type: 'password', autocomplete: 'new-password', minlength: 10 }),
  alert(),
  h('button', { class: 'main' }, t('Continue')),
  byProvider(other, secret));
}

/** provider is the name of the OpenID Connect provider by which people sign in, if there is one. */
export const provider = async () => (await get('/session/provider').catch(() => ({}))).name;

const byProvider = (name, link) => name &&
  h('p', null, button(t('Sign in with {provider}', { provider: name }), () => goTo('/session/provider', { link })));

const origin = 'conclave-origin'; // the page from which somebody has gone to the provider

/** goTo goes to the provider, which the API is asked for. */
export async function goTo(path, body) {
  const { url } = await post(path, body);
  sessionStorage.setItem(origin, /^#\/(signin|welcome)\b/.test(location.hash) ? '#/' : location.hash);
  location.assign(url);
  return false;
}

/** comeBack signs somebody in whom the provider has sent back, with what it has added to the address. */
async function comeBack(answer) {
  const page = sessionStorage.getItem(origin) ?? '#/', connecting = page === '#/account';
  try {
    await put('/session/provider', { state: answer.get('state'), code: answer.get('code') ?? '', error: answer.get('error') ?? '' });
    if (sessionStorage.getItem(providerWindow)) {
      sessionStorage.removeItem(providerWindow);
      announce();
      window.close();
    }
    location.replace(location.pathname + page);
    return h('p', { class: 'wait' }, t('Loading …'));
  } catch (e) {
    history.replaceState(null, '', location.pathname + (connecting ? '#/signin' : page));
    return connecting ? failed(t('Nothing has changed'), e.message, page, t('My account')) : withPassword(await provider(), e.message);
  }
}

/** leave leaves a page of this module; the frame shows the next. */
function leave() {
  location.hash = '#/';
  return false;
}
