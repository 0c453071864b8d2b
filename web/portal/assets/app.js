// The frame: finds the page by the fragment of the address, keeps what it shows up to date, and does what its buttons say.

import { token, get, me, remove, signedIn, Refused } from './api.js';
import { setTitle } from './brand.js';
import { h, patch, listen, button } from './dom.js';
import { icon } from './icons.js';
import { pages, pagesOf } from './pages.js';
import { toast } from './dialogs.js';
import { localName } from './usernames.js';
import { t, translatePage } from './i18n.js';
import { languageChoice } from './languagechoice.js';
import { enter, signedOut } from './session.js';

const every = 2000; // ms, for pages that say nothing else
const lastRole = 'conclave-role';
const tabs = 4;     // pages that a phone shows beside "More"

const main = document.getElementById('main');
const notice = document.getElementById('notice');
const menu = document.getElementById('menu');

let who;       // has signed in
let view;      // the module that is shown
let closeView; // ends what its open has begun
let of = [];   // what of it
let round = 0; // of showing; an answer to an earlier one comes too late
let timer;

const mine = () => pagesOf(who);

/** where is the page that the address names, and what of it. */
function where() {
  const [name, ...rest] = location.hash.replace(/^#\/?/, '').split('/').map(decodeURIComponent);
  const page = mine().find(p => p.name === name);
  return page ? { page, rest } : { page: mine()[0], rest: [] };
}

/** setView makes a module, or none, the one that is shown. */
function setView(module) {
  closeView?.();
  view = module;
  closeView = module?.open?.(show);
}

async function show() {
  clearTimeout(timer);
  const turn = ++round;
  if (/^#\/(signin|welcome|forgotten)\b/.test(location.hash) || /[?&]state=/.test(location.search)) return signIn(''); // whoever has signed in
  let loaded = false;
  try {
    const known = who ? undefined : identify();
    if (!who) await known;
    const { role } = who, { page, rest } = where();
    of = rest;
    mark(page);
    const module = await page.module();
    const loading = module.load(...rest);
    if (known) {
      Promise.resolve(loading).catch(() => {}); // it may fail because somebody else has signed in
      await known;
      if (who.role !== role || where().page !== page) return show();
    }
    const data = await loading;
    if (turn !== round) return;
    loaded = true;
    if (view !== module) setView(module);
    patch(main, h('div', null, view.draw(data, ...rest)));
    setTitle(main.querySelector('h1')?.textContent ?? page.title);
    tell('');
  } catch (e) {
    if (turn !== round) return;
    if (e instanceof Refused && e.status === 401) return signIn(token.get() ? e.message : '');
    if (e instanceof Refused && e.status < 500) { // it will be refused again
      tell('');
      return patch(main, h('div', null, h('h1', null, t('This page cannot be shown')), h('p', null, e.message)));
    }
    if (e instanceof Refused) tell(e.message);
    else if (loaded) failed(e.message);
    else tell(t('This node is not responding; retrying.') + ' ' + e.message);
  }
  const pause = typeof view?.every === 'function' ? view.every(...of) : view?.every ?? every;
  if (pause && !document.hidden) timer = setTimeout(show, pause);
}

/** identify asks who has signed in. Until that is known, it is somebody with the role of the last time: so the page is asked for at once. */
async function identify() {
  const last = localStorage.getItem(lastRole);
  if (last) begin({ role: last });
  const session = await get('/session');
  if (!pages.some(p => p.roles.includes(session.role))) {
    throw new Refused(401, t('The portal has no pages for the role {role}.', session));
  }
  localStorage.setItem(lastRole, session.role);
  await enter(session);
  begin(session);
}

function begin(session) {
  signedIn(who = Object.assign(who ?? {}, session));
  frame();
}

/** frame fills the menu with what the role may see. */
function frame() {
  const item = p => h('a', { href: '#/' + p.name }, icon(p.icon), p.title);
  const shown = mine().filter(p => p.icon);
  const entry = (p, i) => [p.group && p.group !== shown[i - 1]?.group && h('p', { class: 'group' }, p.group), item(p)];
  patch(menu, h('div', null, shown.map(entry), h('div', { class: 'who' },
    who.name && h('p', null, h('strong', null, who.kind === 'sip-user' ? localName(who.name) : who.name), who.customerName),
    who.kind === 'person' || who.kind === 'sip-user' || token.get() ? button(t('Sign out'), leave, { class: 'plain' }) : '',
    who.role !== 'operator' && languageChoice())));
  patch(document.getElementById('tabs'), h('div', null, shown.slice(0, tabs).map(item), h('button', { type: 'button', popovertarget: 'menu' }, icon('more'), t('More'))));
  mark(where().page);
}

function mark(page) {
  const entry = page.icon ? page.name : mine().find(p => p.name === page.parent)?.parent ?? page.parent;
  for (const a of document.querySelectorAll('#menu a, #tabs a')) {
    if (a.hash === '#/' + entry) a.setAttribute('aria-current', 'page');
    else a.removeAttribute('aria-current');
  }
}

/** tell says what is wrong; it is said once, for a screen reader would repeat it. */
function tell(text) { if (notice.textContent !== text) notice.textContent = text; }

const failed = problem => tell(t('The page failed: {problem}', { problem }));

async function leave() {
  if (me?.sipUser) (await import('./phonesignin.js')).signOutPhones(me.sipUser);
  if (!token.get()) await remove('/session').catch(e => { if (e.status !== 401) throw e; });
  signIn('');
}

/** signIn shows the page for that in the place of all others. */
async function signIn(problem) {
  clearTimeout(timer);
  const turn = ++round;
  token.forget();
  localStorage.removeItem(lastRole);
  who = undefined;
  signedOut();
  setView(undefined);
  const page = await (await import('./views/signin.js')).draw(problem);
  if (turn !== round) return;
  for (const part of [menu, document.getElementById('tabs')]) patch(part, h('div'));
  tell('');
  patch(main, h('div', null, page, h('div', { class: 'signin' }, languageChoice())));
  setTitle(t('Sign in'));
  main.querySelector('input')?.focus();
}

// What a button does is done once at a time. Then the page shows what has changed, unless the function returns false.
listen(async (work, event, element) => {
  const once = event.type === 'click' || event.type === 'submit';
  if (once && element.getAttribute('aria-busy')) return;
  if (once) element.setAttribute('aria-busy', 'true');
  try {
    if (await work(event, view) !== false && once) await show();
  } catch (e) {
    if (e instanceof Refused && e.status === 401) return await show();
    const rest = (await import('./fielderrors.js')).showErrors(element.closest('form'), e);
    if (rest) toast(rest, true);
  } finally {
    element.removeAttribute('aria-busy');
  }
});

if (!menu.togglePopover) { // Safari before 17
  document.addEventListener('click', ({ target }) => menu.classList.toggle('open', Boolean(target.closest('[popovertarget=menu]'))));
}
window.addEventListener('error', event => failed(event.message));
window.addEventListener('unhandledrejection', event => failed(event.reason));
window.addEventListener('hashchange', () => {
  if (location.hash && !location.hash.startsWith('#/')) return; // a place within the page
  menu.togglePopover?.(false);
  for (const failure of document.querySelectorAll('.toast.bad')) failure.remove(); // it was about the previous page
  setView(undefined);
  patch(main, h('div', null, h('p', { class: 'wait' }, t('Loading …'))));
  window.scrollTo(0, 0);
  main.focus();
  show();
});
document.addEventListener('visibilitychange', () => { if (!document.hidden && who) show(); });
translatePage();
show().then(() => import('./fielderrors.js')); // it listens for invalid inputs, and need not delay the first page
