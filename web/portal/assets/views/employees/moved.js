// Leads a manager from the addresses #/users and #/people to the employees.

import { employeePage } from './employee.js';

export const every = 0;

/** @param {string[]} rest */
export const load = (...rest) => rest[0] === 'show' ? employeePage(rest[1]) : rest.at(-1) === 'new' ? '/employees/new' : '/employees';

/**
 * draw redirects, because load may run for the role of the tab's previous user.
 * @param {string} page
 */
export function draw(page) {
  location.replace('#' + page);
  return [];
}
