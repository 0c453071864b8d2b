// Spanish. A text that several pages use is in only one of these files.

import administration from './es/administration.js';
import billing from './es/billing.js';
import calls from './es/calls.js';
import common from './es/common.js';
import employees from './es/employees.js';
import fields from './es/fields.js';
import meetings from './es/meetings.js';
import office from './es/office.js';
import routing from './es/routing.js';

export default { ...administration, ...billing, ...calls, ...common, ...employees, ...fields, ...meetings, ...office, ...routing };
