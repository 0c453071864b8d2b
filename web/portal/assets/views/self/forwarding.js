// A SIP user's own call forwarding and do not disturb.

import { edit, get } from '../../api.js';
import { button, h, word } from '../../dom.js';
import { editObject, text } from '../../editor.js';
import { head, panel } from '../../parts.js';
import { ownPath } from './user.js';

/** @typedef {'always' | 'busy' | 'noAnswer' | 'unregistered'} Condition */
/** @typedef {Partial<Record<Condition, string>> & {mobile?: string, doNotDisturb?: boolean}} Forwarding */

/** @type {[Condition, string][]} */
const conditions = [
  ['always', 'All calls'], ['busy', 'When I am busy'], ['noAnswer', 'When I do not answer'], ['unregistered', 'When no phone is online'],
];

export const every = 5000; // a feature code may change the settings

/** @returns {Promise<Forwarding>} */
export const load = async () => get(await ownPath('forwarding'));

const save = async (/** @type {Forwarding} */ changes) => edit(await ownPath('forwarding'), changes);

/**
 * @param {string} key
 * @param {unknown} title
 * @param {unknown} detail
 * @param {unknown[]} actions
 */
const row = (key, title, detail, ...actions) => h('li', { key, id: key, class: 'recording' },
  h('div', null, h('strong', null, title), h('span', { class: 'soft' }, detail)), h('div', { class: 'actions' }, actions));

/**
 * @param {Forwarding} settings
 * @param {[Condition, string]} condition
 */
function drawRule(settings, [name, label]) {
  const to = settings[name];
  const says = 'An extension, or an outside number if you are allowed to call it.';
  const change = () => editObject(label, [text('Forward to', name, { required: true, maxlength: 128, says })], settings, save);
  const overridden = name !== 'always' && settings.always && ', once all calls are no longer forwarded';
  return row(name, label, to ? ['To ', word(to, 'good'), overridden || ''] : 'Off',
    button(to ? 'Change' : 'Set up', change, { 'aria-label': `${to ? 'Change' : 'Set up'}: ${label}` }),
    Boolean(to) && button('Turn off', () => save({ [name]: '' }), { 'aria-label': `Turn off: ${label}` }));
}

/** @param {Forwarding} settings */
function drawMobile(settings) {
  const { mobile } = settings, label = 'Ring my mobile too', verb = mobile ? 'Change' : 'Set up';
  const says = 'Answer, and press 1 to accept the call. Callers do not see this number. Each answer is charged as an outside call.';
  const change = () => editObject(label, [text('Mobile number', 'mobile', { required: true, maxlength: 128, says })], settings, save);
  const state = settings.always || settings.doNotDisturb ? ', once your phones ring again' : '. Press 1 to accept a call.';
  return row('mobile', label, mobile ? [word(mobile, 'good'), state] : 'Off',
    button(verb, change, { 'aria-label': `${verb}: ${label}` }),
    Boolean(mobile) && button('Turn off', () => save({ mobile: '' }), { 'aria-label': `Turn off: ${label}` }));
}

/** @param {Forwarding} settings */
export function draw(settings) {
  const on = Boolean(settings.doNotDisturb);
  return [
    head('Forwarding'),
    panel('Do not disturb', h('ul', { class: 'rows' }, row('do-not-disturb', on ? word('On', 'warn') : 'Off',
      on ? 'Your phones do not ring, and you count as busy.' : 'Calls ring your phones.',
      button(on ? 'Turn off' : 'Turn on', () => save({ doNotDisturb: !on }))))),
    panel('Mobile', h('ul', { class: 'rows' }, drawMobile(settings))),
    panel('Forward calls', h('ul', { class: 'rows' }, conditions.map(condition => drawRule(settings, condition)))),
  ];
}
