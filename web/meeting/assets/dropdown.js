// A list of buttons that another button shows. It is no popover, because Safari before 17 has none.

/** @type {{button: HTMLElement, list: HTMLElement} | undefined} */
let open;

/**
 * @param {HTMLElement} button
 * @param {HTMLElement} list
 */
export function dropdown(button, list) {
  list.hidden = true;
  list.classList.add('dropdown');
  button.ariaExpanded = 'false';
  button.addEventListener('click', () => {
    if (open) return close();
    open = { button, list };
    list.hidden = false;
    button.ariaExpanded = 'true';
    list.scrollIntoView({ block: 'nearest' });
    [...list.querySelectorAll('button')].find(item => !item.hidden)?.focus();
  });
}

function close() {
  if (!open) return;
  const { button, list } = open;
  open = undefined;
  if (list.contains(document.activeElement)) button.focus();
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
