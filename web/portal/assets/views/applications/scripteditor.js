// An editor for an application's script, with line numbers. The node checks the script when the typing pauses.

import { button, h } from '../../dom.js';
import { t } from '../../i18n.js';

/** @typedef {{line?: number, message: string}} Problem */
/** @typedef {{errors: Problem[], warnings: Problem[]}} Report */

const typingPause = 500; // ms
const minRows = 8;

/** @type {Report} */
export const noProblems = { errors: [], warnings: [] };

/**
 * notChecked is the report if the node could not check a script, which must stay editable then.
 * @type {(error: Error) => Report}
 */
export const notChecked = error => ({ errors: [], warnings: [{ message: t('not checked: {reason}', { reason: error.message }) }] });

export class ScriptEditor {
  #check;
  /** @type {Report} */
  #report;
  #typing = 0;
  #checks = 0;
  /** @type {HTMLTextAreaElement} */
  #input = h('textarea', {
    name: 'script', wrap: 'off', spellcheck: 'false', autocapitalize: 'none', autocomplete: 'off',
    'aria-label': t('Script'), 'aria-describedby': 'script-problems', oninput: () => this.changed(),
  });
  /** @type {HTMLElement} */
  #gutter = h('div', { class: 'gutter', 'aria-hidden': 'true' });
  /** @type {HTMLElement} */
  #problems = h('div', { id: 'script-problems', role: 'status' });
  element = h('div', null, h('div', { class: 'script-editor' }, this.#gutter, this.#input), this.#problems);

  /**
   * @param {string} script
   * @param {Report} report the result of its check
   * @param {(script: string) => Promise<Report>} check
   */
  constructor(script, report, check) {
    this.#input.value = script;
    this.#check = check;
    this.#report = report;
    this.#drawGutter();
    this.#drawProblems();
  }

  /** text is empty if there is only white space. */
  get text() { return this.#input.value.trim() && this.#input.value; }

  set text(script) {
    this.#input.value = script;
    this.changed();
  }

  /** changed schedules a check, after a change to the script or to what its check depends on. */
  changed() {
    this.#drawGutter();
    clearTimeout(this.#typing);
    this.#typing = setTimeout(() => this.#input.isConnected && this.#refresh(), typingPause);
  }

  /** validate checks the script at once. If it has errors, the first one gets the focus. */
  async validate() {
    clearTimeout(this.#typing);
    const { errors } = await this.#refresh();
    if (errors.length > 0) this.#goTo(errors[0].line ?? 1);
    return errors.length === 0;
  }

  async #refresh() {
    const turn = ++this.#checks;
    const report = !this.text ? noProblems : await this.#check(this.text).catch(notChecked);
    if (turn === this.#checks) {
      this.#report = report;
      this.#drawGutter();
      this.#drawProblems();
    }
    return /** @type {Report} */ (report);
  }

  #drawGutter() {
    const { errors, warnings } = this.#report, lines = this.#input.value.split('\n');
    const mark = (/** @type {number} */ n) => errors.some(p => p.line === n) ? 'error' : warnings.some(p => p.line === n) && 'warning';
    this.#input.rows = Math.max(minRows, lines.length + 1); // only the frame scrolls vertically, so the numbers stay beside their lines
    this.#input.ariaInvalid = String(errors.length > 0);
    this.#gutter.replaceChildren(...lines.map((_, i) => h('div', { class: mark(i + 1) }, String(i + 1))));
  }

  #drawProblems() {
    const item = (/** @type {string} */ severity, /** @type {string} */ className) => (/** @type {Problem} */ { line, message }) =>
      h('li', null, h('span', { class: className }, severity),
        line ? button(t('Line {line}', { line }), () => this.#goTo(line), { class: 'plain' }) : '', h('span', null, message));
    const items = [...this.#report.errors.map(item(t('Error'), 'bad')), ...this.#report.warnings.map(item(t('Warning'), 'warn'))];
    this.#problems.replaceChildren(items.length > 0 ? h('ul', null, items) : this.text && h('p', { class: 'good' }, t('No errors.')));
  }

  /** @param {number} line */
  #goTo(line) {
    const lines = this.#input.value.split('\n'), at = Math.min(line, lines.length) - 1;
    const start = lines.slice(0, at).reduce((sum, text) => sum + text.length + 1, 0);
    this.#input.focus({ preventScroll: true });
    this.#input.setSelectionRange(start, start + lines[at].length);
    this.#gutter.children[at].scrollIntoView({ block: 'center' });
    return false;
  }
}
