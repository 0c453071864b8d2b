// DOM helpers. Strings only ever become text nodes, never markup.

/** @param {string} id */
export const element = id => /** @type {HTMLElement} */ (document.getElementById(id));

/** @param {string} id of an input, select or textarea */
export const field = id => /** @type {HTMLInputElement} */ (element(id));

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {Partial<HTMLElementTagNameMap[Tag]>} [properties]
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function create(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

/**
 * setText leaves an unchanged text alone, or a screen reader would say it again.
 * @param {Element} target
 * @param {string} text
 */
export function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

/**
 * setOptions leaves an unchanged select alone, because the user may be choosing.
 * @param {HTMLSelectElement} select
 * @param {[value: string, label: string][]} options
 * @param {string} value
 */
export function setOptions(select, options, value) {
  const state = JSON.stringify([options, value]);
  if (select.dataset.state !== state) select.replaceChildren(...options.map(([v, label]) => new Option(label, v, v === value)));
  if (select.dataset.state !== state || document.activeElement !== select) select.value = value;
  select.dataset.state = state;
}

/**
 * @param {HTMLVideoElement} video
 * @param {MediaStream | null} stream
 */
export function setStream(video, stream) {
  video.hidden = !stream;
  if (video.srcObject !== stream) video.srcObject = stream;
}

/**
 * @param {string} id of a form
 * @param {(event: SubmitEvent) => void} action
 */
export function onSubmit(id, action) {
  element(id).addEventListener('submit', event => {
    event.preventDefault();
    action(event);
  });
}

/**
 * keyedList returns a function that renders items into a container. An item keeps its element, and so its focus and its playing video.
 * @template {{id: string}} Item
 * @param {HTMLElement} container
 * @param {() => {root: HTMLElement, update: (item: Item) => void}} createView
 * @param {boolean} [ordered] moves the elements into the order of the items
 * @returns {(items: Item[]) => void}
 */
export function keyedList(container, createView, ordered) {
  /** @type {Map<string, ReturnType<typeof createView>>} */
  const views = new Map();
  return items => {
    const wanted = new Set(items.map(item => item.id));
    for (const [id, view] of views) {
      if (wanted.has(id)) continue;
      view.root.remove();
      views.delete(id);
    }
    for (const [i, item] of items.entries()) {
      const view = views.get(item.id) ?? createView();
      view.update(item);
      if (!views.has(item.id)) container.append(view.root);
      if (ordered && container.children[i] !== view.root) container.children[i].before(view.root);
      views.set(item.id, view);
    }
  };
}

/**
 * confirmed asks before something that cannot be undone.
 * @param {string} question
 * @param {string} action the label of the confirming button
 * @param {'danger' | 'main'} [look] of that button
 * @param {Node[]} [details] shown below the question
 * @returns {Promise<boolean>}
 */
export function confirmed(question, action, look = 'danger', details = []) {
  const dialog = /** @type {HTMLDialogElement} */ (element('confirm'));
  setText(element('confirm-question'), question);
  element('confirm-details').replaceChildren(...details);
  setText(element('confirm-yes'), action);
  element('confirm-yes').className = look;
  dialog.returnValue = '';
  dialog.showModal();
  return new Promise(resolve => dialog.addEventListener('close', () => resolve(dialog.returnValue === 'yes'), { once: true }));
}
