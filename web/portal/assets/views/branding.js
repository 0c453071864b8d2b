// The name, logo and colour of the operator or of a customer, with a preview. An operator's address for a customer is
// #/branding/of/CUSTOMER.

import { edit, get, me, path, post, remove } from '../api.js';
import { applyBrand, fetchAppearance, loadLogo, mark, paint } from '../brand.js';
import { inputsOf } from '../catalogue.js';
import { toast } from '../dialogs.js';
import { button, h } from '../dom.js';
import { t } from '../i18n.js';
import { editObject, picker } from '../editor.js';
import { FieldError } from '../fielderrors.js';
import { field } from '../forms.js';
import { head, link, panel } from '../parts.js';

/**
 * @typedef {object} Branding
 * @property {string} [customerId]
 * @property {string} [customerName]
 * @property {string} name
 * @property {string} colour
 * @property {string} [logo]
 */

/** @typedef {{own: Branding, fallback?: Branding}} Data fallback is the operator's, on a customer's page */

export const every = 0;

const inputs = inputsOf('branding');

const builtInColour = '#0f6b57';
const maxUpload = 2 << 20;
const hexColour = ' *#?([0-9a-fA-F]{3}){1,2} *';

/** @param {string} [customer] */
const address = customer => customer ? path('customers', customer, 'branding') : '/branding';

/**
 * @param {string} [_of]
 * @param {string} [customer]
 * @returns {Promise<Data>}
 */
export async function load(_of, customer) {
  const owner = me.role === 'operator' ? customer : me.customerId ?? (await get('/session')).customerId;
  const [own, fallback] = await Promise.all([get(address(owner)), owner ? get(address()) : undefined]);
  return { own, fallback };
}

/** @param {Data} data */
export function draw(data) {
  const { own } = data, operator = me.role === 'operator';
  const editor = new Editor(data);
  return [
    head(operator && own.customerId ? `Branding of ${own.customerName}` : t('Branding'),
      operator && own.customerId && link('/branding', 'Your own branding', { class: 'button' }),
      operator && button(own.customerId ? 'Another customer' : 'A customer’s branding', chooseCustomer)),
    h('p', { class: 'soft' }, own.customerId
      ? t('Guests see this on the meeting page of each room. What you leave empty comes from the provider’s branding.')
      : 'Shown on the portal, the sign-in page, meeting pages and e-mails. Customers can set their own for their meeting pages.'),
    // The key changes with each save, which replaces the form and so clears its file field.
    h('div', { class: 'columns branding', key: JSON.stringify(own), own: true },
      h('div', null, editor.form), h('div', null, panel(t('Preview'), editor.previews))),
  ];
}

async function chooseCustomer() {
  const fields = [picker(t('Customer'), 'customer', { path: '/customers' }, { required: true })];
  const chosen = await editObject('A customer’s branding', fields, {}, values => get(address(values.customer)), 'Open');
  if (chosen) location.hash = '#' + path('branding', 'of', chosen.customerId);
  return false;
}

/** Editor is the form, and the preview that follows its unsaved values. */
class Editor {
  #data;
  #revision = 0;

  /** @param {Data} data */
  constructor(data) {
    this.#data = data;
    this.previews = h('div', { class: 'brand-previews' });
    this.form = /** @type {HTMLFormElement} */ (this.#drawForm());
    this.#preview().catch(e => toast(e.message, true));
  }

  /** @param {string} name */
  #input(name) { return /** @type {HTMLInputElement} */ (this.form.elements.namedItem(name)); }

  #drawForm() {
    const { own, fallback } = this.#data;
    const colour = own.colour || fallback?.colour || builtInColour;
    const pick = (/** @type {{target: HTMLInputElement}} */ { target }) => {
      this.#input('colour').value = target.value;
      return this.#preview();
    };
    return h('form', { class: 'panel', onsubmit: () => this.#save(), oninput: () => this.#preview() },
      inputs.one('name', { autocomplete: 'organization', placeholder: fallback?.name || 'Conclave' }).draw(own),
      field(t('Logo'), 'logo', undefined, { type: 'file', accept: 'image/png,image/jpeg,image/gif',
        says: t('PNG, JPEG or GIF of up to 2 MB, shown on white. A wide logo takes the place of the name.') }),
      h('div', { class: 'colour' },
        inputs.one('colour',
          { pattern: hexColour, title: t('A colour such as #1d4ed8'), placeholder: colour, autocomplete: 'off' }).draw(own),
        h('input', { type: 'color', name: 'swatch', value: colour, 'aria-label': t('Pick the colour'), oninput: pick })),
      h('div', { class: 'actions' }, h('button', { class: 'main' }, t('Save')),
        own.logo && button(t('Remove logo'), () => this.#removeLogo())));
  }

  /** #file returns the chosen logo, if there is one. */
  #file() {
    const file = this.#input('logo').files?.[0];
    if (file && file.size > maxUpload) {
      throw new FieldError('logo', t('{file} is larger than 2 MB. Scale it down to about 480 pixels wide.', { file: file.name }));
    }
    return file;
  }

  async #save() {
    const target = address(this.#data.own.customerId), file = this.#file();
    if (file) await post(target + '/logo', file); // first, because it is the likelier to be refused
    await edit(target, { name: this.#input('name').value, colour: this.#input('colour').value });
    await applyBrand();
    toast(t('Saved the branding.'));
  }

  async #removeLogo() {
    await remove(address(this.#data.own.customerId) + '/logo');
    await applyBrand();
    toast(t('Removed the logo.'));
  }

  async #preview() {
    const { own, fallback } = this.#data, revision = ++this.#revision;
    if (!this.#input('colour').validity.valid) return;
    const colour = this.#input('colour').value.trim() || fallback?.colour || builtInColour;
    const name = this.#input('name').value.trim(), file = this.#file();
    const shown = name || file || own.logo || !fallback ? { name, logo: own.logo } : fallback;
    const logo = () => file ? drawFile(file) : loadLogo(shown.logo);
    const [appearance, lightLogo, darkLogo] = await Promise.all([fetchAppearance({ colour }), logo(), logo()]);
    if (revision !== this.#revision) return;
    this.#input('swatch').value = '#' + colour.replace('#', '').replace(/^(.)(.)(.)$/, '$1$1$2$2$3$3');
    const cards = [sample('light', mark(shown.name, lightLogo)), sample('dark', mark(shown.name, darkLogo))];
    for (const card of cards) paint(card, appearance);
    this.previews.replaceChildren(...cards);
  }
}

/**
 * drawFile shows an image that is not uploaded yet. It takes a canvas, because the content security policy forbids blob: images.
 * @param {File} file
 */
async function drawFile(file) {
  const image = await createImageBitmap(file, { resizeHeight: 120, resizeQuality: 'high' }).catch(() => {
    throw new FieldError('logo', t('{file} is not a PNG, JPEG or GIF image.', { file: file.name }));
  });
  const canvas = Object.assign(document.createElement('canvas'), { width: image.width, height: image.height });
  canvas.getContext('bitmaprenderer')?.transferFromImageBitmap(image);
  return canvas;
}

const sampleLabels = { light: t('Meeting page, light mode'), dark: t('Meeting page, dark mode') };

/**
 * sample is a picture of the meeting page.
 * @param {'light' | 'dark'} scheme
 * @param {HTMLElement[]} brand
 */
const sample = (scheme, brand) => h('div', { class: `brand-preview ${scheme}`, role: 'img', 'aria-label': sampleLabels[scheme] },
  h('p', { class: 'brand' }, brand),
  h('strong', null, t('Join the conference')),
  h('p', { class: 'person' }, h('span', { class: 'face' }, 'A'), 'Ann'),
  h('span', { class: 'button main' }, t('Join')));
