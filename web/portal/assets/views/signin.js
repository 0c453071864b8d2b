// What somebody sees who has not signed in.

import { token, get, post, put } from '../api.js';
import { h, button } from '../dom.js';
import { toast } from '../dialogs.js';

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

const field = (name, title, attributes) => h('label', null, title, h('input', { name, required: true, ...attributes }));
const alert = text => h('p', { role: 'alert', class: 'bad' }, text);

/** form is one whose problems are said in it. */
const form = (key, work, ...content) => h('form', { class: 'signin', key, onsubmit: async event => {
  const problem = event.target.querySelector('[role=alert]');
  problem.textContent = '';
  try {
    return await work(event.target.elements, problem);
  } catch (e) {
    problem.textContent = e.message;
    return false;
  }
} }, content);

const withPassword = (provider, problem) => form('password', async fields => {
  const answer = await post('/session', { email: fields.email.value, password: fields.password.value, code: fields.code.value });
  localStorage.removeItem(asSIPUser);
  if (!answer.codeNeeded) return location.hash === '#/signin' ? leave() : true; // the frame shows where the address leads
  fields.code.closest('label').hidden = false;
  fields.code.focus();
  return false;
},
h('h1', null, 'Sign in'),
field('email', 'E-mail address', { type: 'email', autocomplete: 'username' }),
field('password', 'Password', { type: 'password', autocomplete: 'current-password' }),
h('label', { hidden: true }, 'Authenticator or recovery code', h('input', { name: 'code', autocomplete: 'one-time-code' })),
alert(problem),
h('button', { class: 'main' }, 'Sign in'),
byProvider(provider),
h('p', null, h('a', { href: '#/forgotten' }, 'Forgotten your password?')),
h('p', null, h('a', { href: '#/signin/phone' }, 'Sign in to your phone’s voice mail and settings')),
button('Use an API token', () => { byToken = true; }, { class: 'plain' }));

const withSIPPassword = () => form('sip-user', async (/** @type {Record<string, HTMLInputElement>} */ { username, password, pin }) => {
  const answer = await post('/session/sip-user', { username: username.value.trim(), password: password.value, pin: pin.value });
  localStorage.setItem(asSIPUser, 'yes');
  if (!answer.codeNeeded) return location.hash.startsWith('#/signin') ? leave() : true;
  pin.closest('label')?.removeAttribute('hidden');
  pin.focus();
  return false;
},
h('h1', null, 'Sign in'),
h('p', null, 'Use your phone’s user name and password. With a SIP domain, write name@domain. ',
  'If you do not have them, ask your administrator.'),
field('username', 'User name', { autocomplete: 'username', autocapitalize: 'none', spellcheck: 'false', maxlength: 128 }),
field('password', 'SIP password', { type: 'password', autocomplete: 'current-password', maxlength: 128 }),
h('label', { hidden: true }, 'Voice mail PIN',
  h('input', { name: 'pin', type: 'password', inputmode: 'numeric', autocomplete: 'off', maxlength: 10 })),
alert(),
h('button', { class: 'main' }, 'Sign in'),
h('p', null, h('a', { href: '#/signin' }, 'Sign in with an e-mail address')));

const withToken = problem => form('token', fields => {
  token.set(fields.token.value.trim());
  fields.token.value = '';
  localStorage.removeItem(asSIPUser);
  return location.hash === '#/signin' ? leave() : true;
},
h('h1', null, 'Sign in'),
h('p', null, 'An operator creates tokens with ', h('code', null, 'conclave tokens add'), '. This tab keeps yours until it is closed.'),
field('token', 'API token', { id: 'token', type: 'password', autocomplete: 'off' }),
alert(problem),
h('button', { class: 'main' }, 'Sign in'),
button('Use a password', () => { byToken = false; }, { class: 'plain' }));

const forgotten = () => form('forgotten', async fields => {
  await post('/session/forgotten', { email: fields.email.value });
  toast('If we know this address, an e-mail is on its way.');
  return leave();
},
h('h1', null, 'Forgotten your password?'),
h('p', null, 'We will e-mail you a link for choosing a new password.'),
field('email', 'E-mail address', { type: 'email', autocomplete: 'username' }),
alert(),
h('button', { class: 'main' }, 'Send the link'),
h('p', null, h('a', { href: '#/' }, 'Back')));

const failed = (title, problem, href, next) => h('div', { class: 'signin', key: 'failed' }, h('h1', null, title), alert(problem), h('p', null, h('a', { href }, next)));

async function welcome(secret) {
  let person;
  const other = await provider();
  try {
    person = await post('/session/link', { secret });
  } catch (e) {
    return failed('This link does not work', e.message, '#/', 'Sign in');
  }
  return form('welcome', async fields => {
    const password = fields.password.value;
    await put('/session/link', { secret, password });
    const answer = await post('/session', { email: person.email, password });
    toast(answer.codeNeeded ? 'Your password is set. Sign in with it.' : 'Your password is set.');
    return leave();
  },
  h('h1', null, 'Welcome, ' + person.name),
  h('p', null, 'Choose a password of at least 10 characters, such as four words. ', other && `Or sign in with ${other}, without a password here.`),
  field('email', 'E-mail address', { value: person.email, readonly: true, autocomplete: 'username' }),
  field('password', 'Password', { type: 'password', autocomplete: 'new-password', minlength: 10 }),
  alert(),
  h('button', { class: 'main' }, 'Continue'),
  byProvider(other, secret));
}

/** provider is the name of the OpenID Connect provider by which people sign in, if there is one. */
export const provider = async () => (await get('/session/provider').catch(() => ({}))).name;

const byProvider = (name, link) => name && h('p', null, button('Sign in with ' + name, () => goTo('/session/provider', { link })));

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
    location.replace(location.pathname + page);
    return h('p', { class: 'wait' }, 'Loading …');
  } catch (e) {
    history.replaceState(null, '', location.pathname + (connecting ? '#/signin' : page));
    return connecting ? failed('Nothing has changed', e.message, page, 'My account') : withPassword(await provider(), e.message);
  }
}

/** leave leaves a page of this module; the frame shows the next. */
function leave() {
  location.hash = '#/';
  return false;
}
