// Menus: their dialog, which uploads the greeting, and their facts.

import { all, get, path, post, remove } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { readAs, section } from '../../editor.js';
import { field } from '../../forms.js';
import { query } from '../../listing.js';
import { link } from '../../parts.js';
import { count } from '../../words.js';
import { destination, showForm, sideBySide } from './routing.js';

/** @typedef {import('./form.js').Group} Group */
/** @typedef {import('../../editor.js').Values} Values */
/** @typedef {{greeting: string, choices?: Record<string, string>, timeoutSeconds: number}} Menu */

const keys = [...'1234567890*#'], usualKeys = 4;

/** uploadedHere begins the names of the prompts that this dialog makes. */
const uploadedHere = 'custom-menu-greeting-';

/** @type {(required: boolean) => import('../../editor.js').Field} */
const greetingField = required => ({
  draw: () => field('Greeting', 'file', null, {
    type: 'file', required, accept: 'audio/*,.wav,.au,.mp3,.ulaw,.alaw',
    says: 'A WAV or MP3 file that names the keys. ' + (required ? 'Without keys, it is an announcement.' : 'Empty: it stays.'),
  }),
  read: form => ({ file: form.get('file') }),
});

/**
 * upload gives the file a new name, so that callers hear it only once the menu is saved.
 * @type {(values: Values) => Promise<{id: string, name: string}>}
 */
async function upload({ file, account }) {
  const { customerId } = await get(path('accounts', account));
  return post('/prompts' + query({ name: uploadedHere + Date.now().toString(36), file: file.name, customer: customerId }), file);
}

/**
 * removeGreeting removes the former greeting of a menu, if the dialog has uploaded it and no other menu has it.
 * @param {Partial<Group>} group
 */
export async function removeGreeting({ menu, customerId }) {
  if (!menu?.greeting.startsWith(uploadedHere)) return;
  const prompt = (await all('/prompts' + query({ customer: customerId }))).find(p => p.name === menu.greeting);
  if (prompt) await remove(path('prompts', prompt.id)).catch(() => {}); // it can still be removed under Prompts
}

/** @param {Partial<Group>} group */
export function editMenu(group) {
  const keyFields = keys.map(key => destination(`Key ${key}`, 'key' + key));
  const chosen = Object.fromEntries(keys.map(key => ['key' + key, group.menu?.choices?.[key]]));
  return showForm(group, {
    noun: 'menu',
    fields: [
      greetingField(!group.menu),
      sideBySide(...keyFields.slice(0, usualKeys)),
      section('More keys', sideBySide(...keyFields.slice(usualKeys))),
      destination('Without a choice, calls go to', 'fallback',
        { says: 'As for a key: a user, a group, a mailbox or a phone number. Empty: the call ends.' }),
      readAs('settings', ...inputsOf('groups').section('menu', i => i.path === 'menu.timeoutSeconds' && { placeholder: 5 })),
    ],
    values: { ...group.menu, ...chosen },
    async save(values, send) {
      const { fallback, settings } = values, prompt = values.file.name ? await upload(values) : undefined;
      const choices = Object.fromEntries(keys.map(key => [key, values['key' + key]]));
      const saved = await send({ kind: 'menu', fallback, menu: { greeting: prompt?.name, choices, ...settings } }).catch(async error => {
        if (prompt) await remove(path('prompts', prompt.id));
        throw error;
      });
      if (prompt) await removeGreeting(group);
      return saved;
    },
  });
}

/** @type {(menu: Menu, fallback?: string) => unknown[][]} */
export const menuFacts = (menu, fallback) => [
  ...keys.map(key => [`Key ${key}`, menu.choices?.[key]]),
  [menu.choices ? 'Without a choice' : 'After the greeting', fallback ?? 'The call ends'],
  ['Wait for a key', menu.choices && count(menu.timeoutSeconds, 'second')], ['Greeting', link('/prompts', 'Play it under Prompts')],
];
