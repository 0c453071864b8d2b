// Menus: their dialog and their facts.

import { path, remove } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { button } from '../../dom.js';
import { readAs, section } from '../../editor.js';
import { t } from '../../i18n.js';
import { GreetingField, playGreeting, removeGreeting, uploadGreeting } from './greeting.js';
import { showForm, sideBySide } from './routing.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {import('./directory.js').Directory} Directory */
/** @typedef {{greeting: string, choices?: Record<string, string>, timeoutSeconds: number}} Menu */

const keys = [...'1234567890*#'], usualKeys = '1234';

/** @type {(menu: Menu | undefined, directory: Directory) => import('../../editor.js').Field[]} */
function fields(menu, directory) {
  const isShown = (/** @type {string} */ key) => usualKeys.includes(key) || menu?.choices?.[key];
  const keyFields = (/** @type {string[]} */ list) => sideBySide(...list.map(key =>
    directory.field(t('Key {key}', { key }), 'key' + key, { none: t('Not used'), repeats: true, apiName: 'menu.choices.' + key })));
  return [
    new GreetingField(!menu),
    keyFields(keys.filter(isShown)),
    section(t('More keys'), keyFields(keys.filter(key => !isShown(key)))),
    directory.field(t('Without a choice, calls go to'), 'fallback', { none: t('Nobody: the call ends') }),
    readAs('settings', ...inputsOf('groups').section('menu', i => i.path === 'menu.timeoutSeconds' && { placeholder: 5 })),
  ];
}

/** @param {Partial<Group>} group */
export const editMenu = group => showForm(group, {
  title: t('New menu'),
  fields: directory => fields(group.menu, directory),
  values: { ...group.menu, ...Object.fromEntries(keys.map(key => ['key' + key, group.menu?.choices?.[key]])) },
  async save(values, send) {
    const { fallback, settings } = values, prompt = values.file.name ? await uploadGreeting(values) : undefined;
    const choices = Object.fromEntries(keys.map(key => [key, values['key' + key]]));
    const saved = await send({ kind: 'menu', fallback, menu: { greeting: prompt?.name, choices, ...settings } }).catch(async error => {
      if (prompt) await remove(path('prompts', prompt.id));
      throw error;
    });
    if (prompt) await removeGreeting(group);
    return saved;
  },
});

/** @type {(group: Group, menu: Menu, directory: Directory) => unknown[][]} */
export const menuFacts = (group, { choices, timeoutSeconds }, directory) => [
  [t('Greeting'), button(t('Play'), () => playGreeting(group))],
  ...keys.map(key => [t('Key {key}', { key }), choices?.[key] === group.name ? t('Repeat the greeting') : directory.show(choices?.[key])]),
  [choices ? t('Without a choice') : t('After the greeting'), directory.show(group.fallback) ?? t('The call ends')],
  [t('Wait for a key'), choices && t('{count} seconds', { count: timeoutSeconds })],
];
