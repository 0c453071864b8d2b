// The text for each code of the API's refusals (Go package internal/refusal). It is shown beside the field, so it need not name the field.

import { t } from './i18n.js';

/** @type {Record<string, (values: Record<string, string | number>) => string>} */
export const refusals = {
  // Any field
  'required': () => t('Fill in this field.'),
  'taken': () => t('This is already taken. Choose another.'),
  'unknown': () => t('This does not exist. Check the spelling.'),
  'phone-number': () => t('Enter a phone number with its country code, such as +49 30 123456.'),
  'limit': v => t('The limit of {max} has been reached. Remove one first.', v),

  // Calls and reports

  // Call recording

  // Phone book and blocked callers

  // Numbers, groups and opening hours

  // Employees
  'role-needs-email': () => t('This role needs an e-mail address to sign in with.'),
  'manager-phone-upgrade': () => t('The system is being upgraded. Until that is done, this role cannot have an extension.'),
  'lamp-key-unknown': v => t('{key} is neither an extension nor a feature code.', v),
  'pbx-with-devices': () => t('A PBX cannot have devices. Remove them first.'),

  // Rooms

  // Signing in
};
