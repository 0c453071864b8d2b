// The form of an application: its script, its server and its variables.

import { edit, path, post } from '../../api.js';
import { inputsOf } from '../../catalogue.js';
import { ask, toast } from '../../dialogs.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { drawFields, filled, readFields, section } from '../../editor.js';
import { FieldError } from '../../fielderrors.js';
import { choice, group, lines } from '../../forms.js';
import { link } from '../../parts.js';
import { accountField } from '../office/frame.js';
import { showOnce } from '../office/secrets.js';
import { noProblems, ScriptEditor } from './scripteditor.js';

/**
 * @typedef {object} Application
 * @property {string} [id] absent until it is saved
 * @property {string} [name]
 * @property {string} [customerId]
 * @property {string} [customerName]
 * @property {string} [accountName]
 * @property {string} [url]
 * @property {string} [script]
 * @property {Record<string, string>} [variables]
 * @property {boolean} [phones]
 * @property {string} [homeSite]
 * @property {string} [createdAt]
 */

/** @typedef {{name: string, description: string, script: string}} Example */
/** @typedef {import('../../editor.js').Field} Field */
/** @typedef {import('./scripteditor.js').Report} Report */

/** @type {(example: Example) => string} */
export const exampleTitle = ({ name }) => name[0].toUpperCase() + name.slice(1).replaceAll('-', ' ');

/** @type {(application: Application) => Promise<Report>} */
export const checkScript = async ({ script, variables, url }) =>
  script ? post('/scripts/check', { script, variables, hasUrl: Boolean(url) }) : noProblems;

/** @param {string} secret */
export const showSecret = secret => showOnce(t('Signing secret'),
  t('Your server verifies the header Jambonz-Signature with it. Copy it now: it is not shown again.'), [[t('Secret'), secret]]);

/** @type {Field} */
const variablesField = {
  draw: ({ variables }) => lines(t('Variables'), 'variables', Object.entries(variables ?? {}).map(formatVariable).join('\n'),
    { spellcheck: 'false', says: t('One in each line, such as sales = 101. They override the script’s, and are sent to the server.') }),
  read: form => ({
    variables: Object.fromEntries(String(form.get('variables')).split('\n').filter(line => line.trim()).map(parseVariable)),
  }),
};

/**
 * formatVariable quotes a value that would not survive parseVariable, such as one of several lines.
 * @param {[string, string]} variable
 */
const formatVariable = ([name, value]) => `${name} = ${/^["\s]|\s$|[\r\n]/.test(value) ? JSON.stringify(value) : value}`;

/** @param {string} line */
function parseVariable(line) {
  const [, name, value] = line.trim().match(/^([^=]+?)\s*=\s*(.*)$/) ?? [];
  if (!name) throw new FieldError('variables', t('Variables: write “{line}” as NAME = VALUE.', { line }));
  return [name, /^"([^"\\]|\\["\\/bfnrt]|\\u[\da-f]{4})*"$/i.test(value) ? JSON.parse(value) : value];
}

const inputs = inputsOf('applications');
const urlField = inputs.one('url', { spellcheck: 'false', placeholder: 'wss://ivr.example.com/' });

const advancedFields = () => section(t('Advanced'), ...inputs.section('advanced'));

/** @type {(editor: ScriptEditor, examples: Example[]) => unknown} */
function exampleChoice(editor, examples) {
  const onchange = async (/** @type {{target: HTMLSelectElement}} */ { target }) => {
    const example = examples.find(({ name }) => name === target.value);
    target.value = '';
    if (!example || editor.text && !await ask(t('Replace the script?'), t('The text in the editor is lost.'), t('Replace'), true)) return;
    editor.text = example.script;
  };
  const options = [['', t('Choose …')], ...examples.map(example => [example.name, exampleTitle(example)])];
  return choice(t('Start from a ready-made script'), 'example', '', options, { onchange });
}

/** @type {(application: Application, values: import('../../editor.js').Values) => Promise<boolean>} */
async function save({ id }, values) {
  if (!values.script && !values.url) throw new FieldError('url', t('Write a script, or enter the URL of a server.'));
  const saved = id ? await edit(path('applications', id), { ...values, homeSite: values.homeSite || undefined, replaceVariables: true })
    : await post('/applications', filled(values));
  if (saved.secret && (saved.url || saved.statusUrl)) await showSecret(saved.secret);
  const report = () => saved.warnings
    ? toast(t('Saved, with a warning about {warnings}.', { warnings: saved.warnings.join('; ') }), true) : toast(t('Saved.'));
  if (id) report();
  else {
    window.addEventListener('hashchange', report, { once: true }); // a new page removes earlier warnings
    location.hash = path('applications', saved.id);
  }
  return false;
}

/**
 * @param {Application} application
 * @param {Report} report of its script
 * @param {Example[]} examples
 */
export function applicationForm(application, report, examples) {
  const general = application.id ? [] : [inputs.one('name'), accountField(application.customerId, { says: t('It pays for the calls.') })];
  const server = [urlField, advancedFields()], initial = { ...application, account: application.accountName };
  const editor = new ScriptEditor(application.script ?? '', report,
    async script => checkScript({ ...readFields([variablesField, urlField], new FormData(form)), script }));
  const onsubmit = async () => {
    const values = readFields([...general, variablesField, ...server], new FormData(form));
    if (!await editor.validate()) throw new Error(t('Not saved: the script has errors.'));
    return save(application, { ...values, script: editor.text });
  };
  const onchange = (/** @type {{target: HTMLInputElement}} */ { target }) => {
    if (target.name === 'variables' || target.name === 'url') editor.changed();
  };
  /** @type {HTMLFormElement} */
  const form = h('form', { class: 'sheet application-form', key: application.id ?? 'new', own: true, onsubmit, onchange },
    general.length > 0 && group(t('General'), h('div', { class: 'pair' }, drawFields(general, initial))),
    group(t('Script'), exampleChoice(editor, examples), editor.element, variablesField.draw(initial)),
    group(t('Server'), drawFields(server, initial)),
    h('div', { class: 'actions stay' }, h('button', { class: 'main' }, application.id ? t('Save') : t('Add application')),
      link('/applications', t('Cancel'), { class: 'button' })));
  return form;
}
