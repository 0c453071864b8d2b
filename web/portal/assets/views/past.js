// A list of conferences that have ended.

import { path } from '../api.js';
import { table, time } from '../dom.js';
import { t } from '../i18n.js';
import { link } from '../parts.js';
import { since } from '../words.js';

export const past = list => table('', [
  [t('Started'), c => link(path('conferences', c.id), time(c.startedAt))],
  [t('Duration'), c => since(c.startedAt, c.endedAt)],
], list, t('None yet.'));
