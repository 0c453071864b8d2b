// Applies the name, logo and colour of the operator or a customer. The meeting page and the softphone load this file too, so it
// imports nothing.

/**
 * @typedef {object} Appearance absent fields keep Conclave's own
 * @property {string} [name]
 * @property {string} [logo] the image's path
 * @property {Record<string, string>} [properties] CSS custom properties
 */

const product = 'Conclave';
const colours = ['--accent', '--on-accent', '--tint'];
const replicaDelay = 2000; // ms, within which another node has a new logo

const header = /** @type {HTMLElement} */ (document.querySelector('.brand'));
const favicon = /** @type {HTMLLinkElement} */ (document.querySelector('link[rel=icon]'));
const builtIn = { header: [...header.childNodes], favicon: favicon.href, type: favicon.type };

let siteName = product;
let pageTitle = '';

/**
 * setTitle sets the document's title, followed by the brand's name.
 * @param {string} title
 */
export function setTitle(title) {
  pageTitle = title;
  document.title = siteName ? `${title} – ${siteName}` : title;
}

/**
 * @param {Record<string, string>} query room or colour
 * @returns {Promise<Appearance>}
 */
export async function fetchAppearance(query) {
  const response = await fetch('/api/brand/appearance?' + new URLSearchParams(query));
  if (!response.ok) throw new Error(`Cannot load the branding: ${await response.text()}`);
  return response.json();
}

/**
 * paint gives an element and its descendants a brand's colours.
 * @param {HTMLElement} element
 * @param {Appearance} appearance
 */
export function paint(element, { properties }) {
  for (const name of colours) {
    const both = properties?.[name] ?? '', light = /#\w+/.exec(both)?.[0] ?? '';
    element.style.setProperty(name, CSS.supports('color', both) ? both : light); // Safari before 17.5 lacks light-dark()
  }
}

/**
 * mark returns a logo and a name. A wide logo spells the name itself, so the name is then only for screen readers.
 * @param {string | undefined} name
 * @param {HTMLImageElement | HTMLCanvasElement | undefined} logo
 */
export function mark(name, logo) {
  const text = Object.assign(document.createElement('span'), { textContent: name || (logo ? '' : product) });
  if (!logo) return [text];
  logo.className = 'logo';
  if (logo instanceof HTMLImageElement) logo.alt = name ? '' : 'Logo';
  const [width, height] = logo instanceof HTMLImageElement ? [logo.naturalWidth, logo.naturalHeight] : [logo.width, logo.height];
  text.classList.toggle('hidden', width > 2 * height);
  return [logo, text];
}

/**
 * loadLogo returns the decoded image, or undefined if it cannot be loaded.
 * @param {string | undefined} path
 */
export async function loadLogo(path) {
  if (!path) return undefined;
  const load = async () => {
    const image = Object.assign(new Image(), { src: path });
    await image.decode();
    return image;
  };
  return load().catch(() => new Promise(retry => { setTimeout(retry, replicaDelay); }).then(load)).catch(() => undefined);
}

/** applyBrand loads the page's brand and shows it. If that fails, the page keeps what it has. */
export async function applyBrand() {
  const room = /^\/join\/([^/]+)$/.exec(location.pathname)?.[1];
  const appearance = await fetchAppearance(room ? { room } : {}).catch(() => undefined);
  if (appearance) {
    paint(document.documentElement, appearance);
    const logo = await loadLogo(appearance.logo);
    header.replaceChildren(...Object.keys(appearance).length > 0 ? mark(appearance.name, logo) : builtIn.header);
    Object.assign(favicon, logo ? { href: logo.src, type: 'image/png' } : { href: builtIn.favicon, type: builtIn.type });
    siteName = appearance.name || (logo ? '' : product);
    if (pageTitle) setTitle(pageTitle);
  }
  document.documentElement.classList.add('branded');
}

applyBrand();
