/** @param {string} id */
export const element = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} id */
export const input = id => /** @type {HTMLInputElement} */ (element(id));

/**
 * setText leaves an unchanged text alone, or a screen reader would say it again.
 * @param {Element} target
 * @param {string} text
 */
export function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

/** @param {string} text what has gone wrong, or nothing */
export const showProblem = text => setText(element('problem'), text);

/**
 * @param {string} id of a form
 * @param {() => void} action
 */
export function onSubmit(id, action) {
  element(id).addEventListener('submit', event => {
    event.preventDefault();
    action();
  });
}
