// The steps by which a manager sets up the phone system.

import { me, path } from '../../api.js';
import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';
import { icon } from '../../icons.js';
import { link } from '../../parts.js';
import { isOffline } from './phones.js';

/** @typedef {import('./phones.js').Office} Office */
/** @typedef {{title: string, says: string, done: boolean, to: string, action: string}} Step */

/** @type {(office: Office) => Step[]} */
function stepsOf({ users, groups, numbers, accounts, today }) {
  const own = numbers.filter(n => n.customerId || n.application === 'forward');
  return [
    { title: t('Add your employees'), says: t('Each gets an extension, a sign-in and a mailbox.'),
      done: users.length > 0, to: '/employees/new', action: t('Add an employee') },
    { title: t('Connect a phone'), says: t('Use a desk phone, an app or the browser.'),
      done: !users.every(isOffline) || Boolean(today?.outgoing || today?.answered),
      to: users.length > 0 ? path('employees', 'show', users[0].username) : '/employees', action: t('Set up a phone') },
    { title: t('Decide who takes calls'), says: t('Add a queue or a ring group, then a menu and opening hours if you want them.'),
      done: groups.length > 0, to: '/groups', action: t('Open groups and queues') },
    { title: t('Lead your number there'),
      says: own.length > 0 ? t('Choose where calls to your number go.') : t('You have no number yet. Ask your provider for one.'),
      done: own.some(n => n.application === 'forward' && n.destination?.kind !== 'none' || n.application === 'program'),
      to: '/numbers', action: t('Open numbers') },
    { title: t('Show your number when you call'), says: t('Tick this where you choose the number’s destination.'),
      done: accounts.some(a => a.calls.from) || users.length > 0 && users.every(u => u.number || u.pbx),
      to: '/numbers', action: t('Open numbers') },
  ];
}

/** @type {(step: Step, position: number, next: boolean) => unknown} */
const row = ({ title, says, done, to, action }, position, next) => h('li', { class: done ? 'done' : 'open' },
  h('span', { class: 'step', 'aria-hidden': 'true' }, done ? icon('fine') : position),
  h('div', null, h('strong', null, title), !done && h('p', { class: 'soft' }, says)),
  h('div', { class: 'actions' },
    done ? h('span', { class: 'soft' }, t('Done')) : link(to, action, { class: next ? 'button main' : 'button' })));

/**
 * setupSteps stays away once it is finished or hidden, even if all phones are switched off at night.
 * @param {Office} office
 */
export function setupSteps(office) {
  const key = `conclave-phone-setup-${me.customerId}`, hide = () => localStorage.setItem(key, 'hidden');
  const steps = stepsOf(office), next = steps.find(step => !step.done);
  if (!next && me.customerId) hide();
  return me.role === 'customer' && next && !localStorage.getItem(key) && h('section', { class: 'panel', key: 'setup' },
    h('div', { class: 'head' }, h('h2', null, t('Set up your phone system')), button(t('Hide these steps'), hide, { class: 'plain' })),
    h('ol', { class: 'checklist' }, steps.map((step, i) => row(step, i + 1, step === next))));
}
