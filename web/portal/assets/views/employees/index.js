// A manager's list of people and phones, and at #/employees/show/ID the page of one.

import { button, h, word } from '../../dom.js';
import { t } from '../../i18n.js';
import { Listing } from '../../listing.js';
import { head, link } from '../../parts.js';
import { emptyList, officeTabs, opensNewForm, tabs } from '../office/frame.js';
import { addUser } from '../office/userform.js';
import { forwardedTo, registration } from '../office/userpanels.js';
import { companyPath, employeePage } from './employee.js';
import { addEmployee } from './form.js';
import { drawEmployee, loadEmployee } from './page.js';
import { roles, signInState } from './signin.js';

/** @typedef {import('./employee.js').Employee} Employee */
/** @typedef {import('../../listing.js').Page<Employee> | import('./page.js').Detail} Data */

export const every = 5000;

export const open = opensNewForm(addEmployee);

const listing = new Listing(t('Search employees'));

/** @type {(what?: string, name?: string) => Promise<Data>} */
export const load = async (what, name) => what === 'show' && name ? loadEmployee(name) : listing.load(await companyPath('employees'));

/** @param {Employee} employee */
function phoneState({ sipUser }) {
  if (!sipUser) return word(t('No phone'), 'soft');
  const to = forwardedTo(sipUser);
  return h('div', null, registration(sipUser), Boolean(to) && h('small', null, t('Forwards to {destination}', { destination: to })));
}

/** @type {import('../../listing.js').Column<Employee>[]} */
const columns = [
  [t('Name'), e => h('div', null, link(employeePage(e.id), e.name), e.person && h('small', null, e.person.email))],
  [t('Extension'), e => e.sipUser?.extension],
  [t('Phone'), phoneState],
  [t('Role'), e => e.person ? roles[e.person.role].text : e.sipUser?.pbx ? t('PBX') : t('Phone only')],
  [t('Sign-in'), e => e.person && signInState(e.person)],
];

/** @param {Data} data */
export function draw(data) {
  if ('employee' in data) return drawEmployee(data);
  const advice = emptyList(t('Each employee gets an extension, a mailbox and a phone in the browser.'),
    button(t('Add the first employee'), addEmployee, { class: 'main' }));
  const isNew = data.items.length === 1 && !data.items[0].sipUser && !listing.searching; // only the manager
  return [
    head(t('Employees'), button(t('New employee'), addEmployee, { class: 'main' }), button(t('New phone or PBX'), () => addUser())),
    tabs(officeTabs, 'employees'),
    listing.draw(data, columns, advice),
    isNew && h('p', { class: 'empty' }, advice),
  ];
}
