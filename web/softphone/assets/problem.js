import { element, setText } from './dom.js';

/** @param {string} text what has gone wrong, or nothing */
export const showProblem = text => setText(element('problem'), text);
