// A list of conferences that have ended.

import { path } from '../api.js';
import { table, time } from '../dom.js';
import { link } from '../parts.js';
import { since } from '../words.js';

export const past = list => table('', [
  ['Started', c => link(path('conferences', c.id), time(c.startedAt))],
  ['Duration', c => since(c.startedAt, c.endedAt)],
], list, 'None yet.');
