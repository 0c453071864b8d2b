// A SIP user's own call forwarding and do not disturb.

import { edit, get } from '../../api.js';
import { button, h, word } from '../../dom.js';
import { editObject, text } from '../../editor.js';
import { rich, t } from '../../i18n.js';
import { head, panel } from '../../parts.js';
import { ownPath } from './user.js';

/** @typedef {'always' | 'busy' | 'noAnswer' | 'unregistered'} Condition */
/** @typedef {Partial<Record<Condition, string>> & {mobile?: string, doNotDisturb?: boolean}} Forwarding */

/** @type {[Condition, string][]} */
const conditions = [
  ['always', t('All calls')], ['busy', t('When I am busy')],
  ['noAnswer', t('When I do not answer')], ['unregistered', t('When no phone is online')],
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

/** @type {(name: string, label: string, on: boolean, change: () => unknown) => unknown[]} */
const ruleButtons = (name, label, on, change) => on ? [
  button(t('Change'), change, { 'aria-label': t('Change: {label}', { label }) }),
  button(t('Turn off'), () => save({ [name]: '' }), { 'aria-label': t('Turn off: {label}', { label }) }),
] : [button(t('Set up'), change, { 'aria-label': t('Set up: {label}', { label }) })];

/**
 * @param {Forwarding} settings
 * @param {[Condition, string]} condition
 */
function drawRule(settings, [name, label]) {
  const to = settings[name];
  const says = t('An extension, or an outside number if you are allowed to call it.');
  const change = () => editObject(label, [text(t('Forward to'), name, { required: true, maxlength: 128, says })], settings, save);
  const values = { destination: word(to, 'good') };
  const state = name !== 'always' && settings.always ? rich('To {destination}, once all calls are no longer forwarded', values)
    : rich('To {destination}', values);
  return row(name, label, to ? state : t('Off'), ruleButtons(name, label, Boolean(to), change));
}

/** @param {Forwarding} settings */
function drawMobile(settings) {
  const { mobile } = settings, label = t('Ring my mobile too');
  const says = t('Answer, and press 1 to accept the call. Callers do not see this number. Each answer is charged as an outside call.');
  const change = () => editObject(label, [text(t('Mobile number'), 'mobile', { required: true, maxlength: 128, says })], settings, save);
  const values = { number: word(mobile, 'good') };
  const state = settings.always || settings.doNotDisturb ? rich('{number}, once your phones ring again', values)
    : rich('{number}. Press 1 to accept a call.', values);
  return row('mobile', label, mobile ? state : t('Off'), ruleButtons('mobile', label, Boolean(mobile), change));
}

/** @param {Forwarding} settings */
export function draw(settings) {
  const on = Boolean(settings.doNotDisturb);
  return [
    head(t('Forwarding')),
    panel(t('Do not disturb'), h('ul', { class: 'rows' }, row('do-not-disturb', on ? word(t('On'), 'warn') : t('Off'),
      on ? t('Your phones do not ring, and you count as busy.') : t('Calls ring your phones.'),
      button(on ? t('Turn off') : t('Turn on'), () => save({ doNotDisturb: !on }))))),
    panel(t('Mobile'), h('ul', { class: 'rows' }, drawMobile(settings))),
    panel(t('Forward calls'), h('ul', { class: 'rows' }, conditions.map(condition => drawRule(settings, condition)))),
  ];
}
