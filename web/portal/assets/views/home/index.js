// The phone system's parts of the home page.

import { hasPhones, loadPhones, phoneTiles } from './phones.js';
import { setupSteps } from './setup.js';

/** load returns the function that draws them, or undefined if they cannot be read. */
export async function load() {
  const phones = await loadPhones();
  return phones && (() => ({ tiles: hasPhones(phones) && phoneTiles(phones), steps: setupSteps(phones) }));
}
