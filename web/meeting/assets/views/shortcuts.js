// Keyboard shortcuts for the toolbar's actions. They are single keys, so they can be turned off (WCAG 2.1.4).

import { create, element, field } from '../dom.js';
import { t } from '../i18n.js';
import { preference, remember } from '../preferences.js';

/** @param {import('../main.js').Page} page */
export function shortcutsView({ meeting, toolbar }) {
  const enabled = field('shortcuts-on');
  const available = () => [...toolbar.buttons.keys()].filter(action => action.key && !action.state().hidden);

  function showHelp() {
    element('shortcut-list').replaceChildren(...available().flatMap(({ key = '', state }) =>
      [create('dt', {}, state().label), create('dd', {}, create('kbd', {}, key.toUpperCase()))]));
    /** @type {HTMLDialogElement} */ (element('help')).showModal();
  }

  toolbar.add({
    id: 'show-help', place: 'menu', key: '?', state: () => ({ icon: 'keyboard', label: t('shortcuts.title') }), run: showHelp,
  });
  enabled.addEventListener('change', () => remember('shortcuts', enabled.checked ? 'on' : 'off'));
  addEventListener('keydown', event => {
    if (!meeting.entered || !enabled.checked || event.repeat || event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.target instanceof Element && event.target.closest('input:not([type=checkbox]), textarea, select, dialog[open]')) return;
    const action = available().find(({ key }) => key === latinKey(event));
    if (!action) return;
    event.preventDefault();
    element(action.id).click();
  });
  return () => { enabled.checked = preference('shortcuts') !== 'off'; };
}

/**
 * latinKey goes by a key's position in a layout of another script, such as Cyrillic.
 * @param {KeyboardEvent} event
 */
function latinKey({ key, code }) {
  return (/^[^\p{ASCII}\p{Script=Latin}]/u.test(key) ? code.replace('Key', '') : key).toLowerCase();
}
