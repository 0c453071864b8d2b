// What is said to, and asked of, who uses the page.

import { h, button } from './dom.js';
import { t } from './i18n.js';

/** toast says what has been done, for a while; or what went wrong, until somebody has read it. It may offer to do something:
 * [word, function]. */
export function toast(text, bad, offer) {
  const box = document.getElementById('toasts');
  const close = () => one.remove();
  const one = h('div', { class: bad ? 'toast bad' : 'toast', role: bad ? 'alert' : null }, h('p', null, text), offer && button(offer[0], async () => { close(); await offer[1](); }), button(t('Close'), () => { close(); return false; }, { class: 'plain' }));
  for (const old of box.children) if (old.firstChild.textContent === text) old.remove();
  box.append(one);
  if (!bad) setTimeout(close, offer ? 15000 : 6000);
}

/** ask asks a question, and tells whether the answer is yes: the word on the button that does it. */
export const ask = (question, detail, yes, danger = false) => dialog(question, h('p', null, detail), yes, danger).then(form => form !== null);

/** dialog shows something with a button that accepts it. It resolves to the data of the fields, or to null if
 * somebody thought better of it. accept, if given, gets the data first: while it fails, the dialog stays, and says why.
 * If nothing is said of danger, there is nothing to decide, and one button. */
export function dialog(title, content, yes, danger, accept) {
  return new Promise(done => {
    const problem = h('p', { role: 'alert', class: 'bad' });
    let data = null;
    const form = h('form', { onsubmit: async () => {
      const given = new FormData(form);
      problem.textContent = '';
      try { await accept?.(given); } catch (e) {
        problem.textContent = (await import('./fielderrors.js')).showErrors(form, e);
        if (problem.textContent) problem.scrollIntoView({ block: 'nearest' });
        return false;
      }
      data = given;
      box.close();
      return false;
    } },
    h('h2', { id: 'question' }, title), content, problem,
    h('div', { class: 'actions' }, danger !== undefined && button(t('Cancel'), () => { box.close(); return false; }), h('button', { class: danger ? 'danger' : 'main' }, yes)));
    const box = h('dialog', { 'aria-labelledby': 'question' }, form);
    box.addEventListener('close', () => { box.remove(); done(data); });
    document.body.append(box);
    box.showModal();
  });
}
