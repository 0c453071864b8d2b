// Starts the search, which runs in the browser on an index that is part of the site.

/** @type {new (options: object) => object} */
const Search = Reflect.get(window, 'PagefindUI');

const root = new URL('.', import.meta.url).pathname;
new Search({ element: '#site-search', baseUrl: root, bundlePath: `${root}pagefind/`, showSubResults: true, showImages: false });

// A result on the same page loads nothing, so the list would go on covering it.
addEventListener('hashchange', () => document.querySelector('.pagefind-ui__search-clear')?.dispatchEvent(new Event('click')));
