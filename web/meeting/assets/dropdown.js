// A list of buttons that another button shows. It is no popover, because Safari before 17 has none.

/** @type {{button: HTMLElement, list: HTMLElement, refocus: () => void} | undefined} */
let open;

/**
 * @param {HTMLElement} button
 * @param {HTMLElement} list
 * @param {() => void} [refocus] takes the focus when the list closes
 */
export function dropdown(button, list, refocus = () => button.focus()) {
  list.hidden = true;
  list.classList.add('dropdown');
  button.ariaExpanded = 'false';
  button.addEventListener('click', () => {
    if (open) return close();
    open = { button, list, refocus };
    list.hidden = false;
    button.ariaExpanded = 'true';
    list.scrollIntoView({ block: 'nearest' });
    [...list.querySelectorAll('button')].find(item => !item.hidden)?.focus();
  });
}

function close() {
  if (!open) return;
  const { button, list, refocus } = open;
  open = undefined;
  if (list.contains(document.activeElement)) refocus();
  list.hidden = true;
  button.ariaExpanded = 'false';
}

// In the capture phase, so that the chosen action can move the focus, and Escape does not close a panel too.
addEventListener('click', event => open && !event.composedPath().includes(open.button) && close(), true);
addEventListener('keydown', event => {
  if (!open || event.key !== 'Escape') return;
  event.stopPropagation();
  close();
}, true);
