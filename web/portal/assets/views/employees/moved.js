// Leads a manager from the addresses #/users and #/people to the employees.

import { employeePage } from './employee.js';

export const every = 0;

/** @param {string[]} rest */
export function load(...rest) {
  location.replace('#' + (rest[0] === 'show' ? employeePage(rest[1]) : rest.at(-1) === 'new' ? '/employees/new' : '/employees'));
}

export const draw = () => [];
