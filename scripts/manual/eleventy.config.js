// Turns the repository's Markdown into a site. The pages need no front matter: a page's title is its first heading, and the navigation
// is the index. The site keeps the repository's folders, so relative links only change their endings.

/** @typedef {{inputPath: string, rawInput: string, content: string}} Page */

const index = 'docs/README.md';
const references = /(<a href|<img src)="(?![a-z]+:)([^"#]*)(#[^"]*)?"/g;

/** @param {Page} page @returns {string} its path in the repository */
const sourceOf = (page) => page.inputPath.replace('./pages/', '');

/** @param {string} link @param {string} from @returns {string} the path in the repository that a page's link leads to */
const resolve = (link, from) => decodeURI(new URL(link, `file:///${from}`).pathname.slice(1));

/** @param {string} path @returns {string} the file's name in the site. Browsers show source files only if these end in .txt. */
function published(path) {
  if (path.endsWith('.md')) return path.replace(/README\.md$/, 'index.md').replace(/md$/, 'html');
  return path === '' || /\.(png|svg)$/.test(path) ? path : `${path.replace(/\/$/, '')}.txt`;
}

/** Gives headings the anchors that they have on GitHub. @param {string} html */
function withAnchors(html) {
  const seen = new Map();
  return html.replace(/<(h[1-6])>(.*?)<\/\1>/g, (_, tag, title) => {
    const anchor = title.replace(/<.*?>|&\w+;/g, '').toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-');
    const earlier = seen.get(anchor) ?? 0;
    seen.set(anchor, earlier + 1);
    return `<${tag} id="${earlier ? `${anchor}-${earlier}` : anchor}">${title}</${tag}>`;
  });
}

/** @param {string} html */
function article(html) {
  return withAnchors(html)
    .replace(references, (_, attribute, path, anchor = '') => `${attribute}="${published(path)}${anchor}"`)
    .replace(/(?<=<code class="language-console">)[^<]*/g, (session) => session.replace(/^\$ ((?:.*\\\n)*.*)/gm, '<kbd>$1</kbd>'));
}

/** @param {string} html @returns {{anchor: string, title: string}[]} */
function outline(html) {
  return [...withAnchors(html).matchAll(/<h2 id="(.*?)">(.*?)<\/h2>/g)].map(([, anchor, title]) => ({ anchor, title }));
}

/** Reads the index: each heading is a section, and each list item that begins with a link is a page. @param {Page[]} pages */
function navigation(pages) {
  const text = pages.find((page) => sourceOf(page) === index)?.rawInput ?? '';
  return text.split(/^## /m).slice(1).map((section) => {
    const links = [...section.matchAll(/^- \[(.*?)\]\((.*?)\)/gm)].map(([, title, link]) => ({ title, source: resolve(link, index) }));
    return { title: section.split('\n')[0], links, sources: links.map((link) => link.source) };
  });
}

/** Checks the links between pages, and returns those to other files, for scripts/site to copy. @param {Page[]} pages */
function attachments(pages) {
  const bodies = new Map(pages.map((page) => [sourceOf(page), withAnchors(page.content)]));
  const listed = [index, ...navigation(pages).flatMap((section) => section.sources)];
  const problems = [];
  const files = new Map();
  for (const [source, body] of bodies) {
    if (source.startsWith('docs/') && !listed.includes(source)) problems.push(`${source} is not in the navigation: add it to ${index}`);
    for (const [, , path, anchor] of body.matchAll(references)) {
      const target = resolve(path, source);
      if (!target.endsWith('.md')) files.set(target, `${target}\t${published(target)}\t${source}\n`);
      else if (!bodies.has(target)) problems.push(`${source}: ${path}: no such page`);
      else if (anchor && !bodies.get(target)?.includes(` id="${decodeURI(anchor.slice(1))}"`)) {
        problems.push(`${source}: ${path}${anchor}: no such heading`);
      }
    }
  }
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return [...files.values()].join('');
}

/** @param {Page} page */
const titleOf = (page) => /^# (.*)/m.exec(page.rawInput)?.[1];

/** @param {string} source @returns {string} the relative address of the site's root */
const rootOf = (source) => '../'.repeat(source.split('/').length - 1) || './';

/** @param {Record<'addFilter' | 'addGlobalData' | 'addTemplate', (name: string, ...values: unknown[]) => void>} eleventy */
export default function configure(eleventy) {
  for (const filter of [article, attachments, navigation, outline, published, rootOf, sourceOf, titleOf]) {
    eleventy.addFilter(filter.name, filter);
  }
  eleventy.addGlobalData('layout', 'page.njk');
  eleventy.addGlobalData('permalink', () => (/** @type {{page: Page}} */ { page }) => published(sourceOf(page)));
  eleventy.addTemplate('attachments.njk', '{{ collections.all | attachments | safe }}', {
    permalink: 'attachments.tsv', layout: false, eleventyExcludeFromCollections: true, eleventyImport: { collections: ['all'] },
  });
  return { dir: { input: 'pages', includes: '../layouts' }, markdownTemplateEngine: false };
}
