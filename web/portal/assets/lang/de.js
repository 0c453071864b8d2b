// German. A text that several pages use is in only one of these files.

import administration from './de/administration.js';
import billing from './de/billing.js';
import calls from './de/calls.js';
import common from './de/common.js';
import employees from './de/employees.js';
import fields from './de/fields.js';
import meetings from './de/meetings.js';
import office from './de/office.js';
import routing from './de/routing.js';

export default { ...administration, ...billing, ...calls, ...common, ...employees, ...fields, ...meetings, ...office, ...routing };
