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
  'taken-by': v => t('{name} already has this. Choose another.', v),
  'duplicate': () => t('An entry is in the list twice. Remove one.'),
  'format': () => t('This has a character or a form that is not allowed here.'),
  'choice': () => t('Choose one of the options.'),
  'too-long': () => t('This is too long. Shorten it.'),
  'min-length': v => t('Enter at least {min} characters.', v),
  'max-length': v => t('Enter at most {max} characters.', v),
  'minimum': v => t('Enter {min} or more.', v),
  'maximum': v => t('Enter {max} or less.', v),
  'max-seconds': v => t('Enter at most {max} seconds.', v),
  'max-items': v => t('The list can have at most {max} entries.', v),
  'integer': () => t('Enter a whole number.'),
  'digits': v => t('Enter up to {max} digits.', v),
  'keys': v => t('Enter up to {max} of the keys 0 to 9, * and #.', v),
  'amount': () => t('Enter an amount, such as 10.50.'),
  'plain-name': () => t('Begin with a letter or digit. Use only letters, digits, spaces and . _ @ -'),
  'phone-length': () => t('This number is too short or too long for its country.'),
  'email': v => t('“{text}” is not an e-mail address. Write it like ann@example.com.', v),
  'url': () => t('Enter a web address, such as https://example.com/calls.'),
  'url-scheme': v => t('The address must begin with {scheme}, because the data is confidential.', v),
  'url-private': () => t('The operator does not allow addresses in private networks.'),
  'date': () => t('Enter a date, such as 2027-03-31.'),
  'date-time': () => t('Enter a date and a time.'),
  'past': () => t('This is in the past. Choose a later date.'),
  'time-zone': () => t('Enter a time zone with its region and city, such as Europe/Berlin.'),
  'language': () => t('Enter a language code, such as es or pt-BR.'),
  'country': () => t('Enter the two letters of a country, such as DE or US.'),
  'colour': () => t('Enter a colour such as #1d4ed8.'),
  'file': () => t('This file cannot be used. Check its format, its length and its content.'),

  // Any form
  'changed-meanwhile': () => t('Somebody else has just changed this. Reload the page, and try again.'),
  'used-by': v => t('“{name}” still uses this. Change that first.', v),
  'ask-operator': () => t('Only the operator can do this.'),
  'no-funds': () => t('The account does not have enough funds.'),
  'account-blocked': () => t('The account is blocked.'),
  'no-mail': () => t('The portal cannot send this e-mail. Copy the link, and send it yourself.'),
  'mail-quota': () => t('Too many e-mails have been sent. Try again later.'),
  'prompts-full': () => t('There is no space for more prompts. Remove some first.'),
  'old-secrets': () => t('Too many previous secrets are still valid. Wait until one expires, or end them all at once.'),

  // Users, phones and destinations
  'username': () => t('Begin with a letter. Use up to 40 of a to z, digits, dots, hyphens and underscores.'),
  'foreign-domain': v => t('{domain} is not the company’s SIP domain. Enter only the part before the @.', v),
  'unknown-user': v => t('There is no user “{name}”.', v),
  'own-number': () => t('Choose one of the company’s own numbers.'),
  'emergency-number': () => t('This is an emergency number. Choose another.'),
  'destination-unknown': () => t('This is not a user, a group or a number that can be called.'),
  'destination-itself': () => t('Calls would come back here. Choose another destination.'),
  'destination-refused': () => t('Calls cannot go there. Check the number, or ask your administrator.'),
  'no-route': () => t('No carrier takes calls to this number. Ask the operator.'),
  'not-callable': () => t('The account may not call this number. Ask the operator.'),
  'no-outside-calls': () => t('Outside calls are not allowed for this user. An administrator can allow them.'),
  'group-name': v => t('Use up to {max} characters, with at least one letter, and without * # : ; and @.', v),
  'feature-code-start': () => t('Begin the code with * or #, so that it hides no phone number.'),
  'pin': v => t('Enter {min} to {max} digits.', v),
  'speed-dial': () => t('A speed dial has one to three digits.'),
  'lamp-key': () => t('Enter an extension or a feature code for each key, such as 102 or *701=Park 1.'),
  'linphone': () => t('Linphone has no lamp keys and no time zone of its own. Leave both empty.'),
  'pbx-only': () => t('Only a PBX has addresses, channels and a fallback number. Turn this on, or leave them empty.'),
  'network': v => t('“{text}” is not a network. Write it like 192.0.2.0/24.', v),
  'coordinates': () => t('Enter the latitude and then the longitude, such as 48.1374, 11.5755.'),
  'one-default': () => t('Another location already has this setting. Turn it off there first.'),

  // Calls and reports
  'too-many-calls': () => t('These are too many calls for one file. Choose a shorter period.'),

  // Call recording

  // Phone book and blocked callers
  'contact-number': () => t('Enter a phone number, a mobile number, or both.'),
  'contact-exists': () => t('The phone book already has this contact. Edit it there, or change the name.'),
  'blocked-already': () => t('This is blocked already.'),
  'plain-text': () => t('This is too long, or has invisible characters. Type it again.'),
  'phone-book-upgrade': () => t('The phone system is being upgraded. Try again later.'),

  // Numbers, groups and opening hours
  'number-unassigned': () => t('Only your provider can change this number.'),
  'number-has-rooms': () => t('Callers reach rooms by this number. Give those rooms another number, or none, first.'),
  'room-account': v => t('Choose a room of the account {account}, which pays for this number.', v),
  'room-has-number': v => t('The number +{number} leads to this room. Change that under Numbers first.', v),
  'holiday-date': () => t('Check the dates and times of the holiday.'),
  'calendar-file': () => t('This is not a calendar with events. Choose an .ics file, and unpack a ZIP file first.'),
  'calendar-size': () => t('This calendar has too many events. Export one that has only the holidays.'),
  'group-upgrade': () => t('This is not available until your provider has finished an upgrade.'),

  // Employees
  'role-needs-email': () => t('This role needs an e-mail address to sign in with.'),
  'manager-phone-upgrade': () => t('The system is being upgraded. Until that is done, this role cannot have an extension.'),
  'lamp-key-unknown': v => t('{key} is neither an extension nor a feature code.', v),
  'pbx-with-devices': () => t('A PBX cannot have devices. Remove them first.'),

  // Rooms
  'access-code': () => t('Enter 4 to 12 digits.'),
  'code-taken': () => t('This code is already taken. Choose another, or leave it empty for a random one.'),
  'same-codes': () => t('Guests and moderators need different codes.'),
  'random-codes-only': () => t('Too many of the codes that you tried were taken. Leave them empty for random ones.'),
  'key-prefix': v => t('Nobody could press {key}, because {prefix} acts at once. Change one of them.', v),
  'conference-active': () => t('A conference is in progress in this room. End it first.'),
  'recording-active': () => t('The recording is in progress. Stop it first.'),
  'owns-rooms': v => t('{name} has reached the limit of rooms. Remove one first.', v),
  'schedule-length': () => t('A conference lasts from a minute to 7 days.'),
  'schedule-warning': () => t('The warning must come after the conference has begun.'),
  'schedule-once': () => t('Only a conference that repeats has a last date and exceptions.'),
  'schedule-empty': () => t('With these dates, no conference would take place.'),
  'schedule-start': () => t('The conference does not repeat on this day. Change the day or the repetition.'),
  'schedule-overlap': () => t('The conference must end before the next one begins.'),
  'schedule-except': v => t('There is no conference on {date}.', v),

  // Signing in
  'wrong-sign-in': () => t('The e-mail address or the password is wrong.'),
  'wrong-user': () => t('The user name or the password is wrong.'),
  'wrong-password': () => t('The current password is wrong.'),
  'wrong-code': () => t('The code is wrong, or has been used. Enter the current one, and check your phone’s clock.'),
  'wrong-pin': () => t('The PIN is wrong.'),
  'wrong-network': () => t('You cannot sign in from this network. Use the network of your phone.'),
  'weak-password': () => t('This password is too easy to guess. Choose several words.'),
  'locked-out': () => t('Too many attempts have failed. Try again in a few minutes.'),
  'link-expired': () => t('The link has been used or has expired. Request a new one.'),
  'no-reset-mail': () => t('This portal cannot send e-mail. Ask the person who invited you for a new link.'),
  'provider-failed': v => t('The sign-in with {provider} has failed. Try again later.', v),
  'sign-in-expired': () => t('This sign-in was started in another browser, or has taken too long. Start again.'),
  'provider-denied': v => t('The sign-in with {provider} was denied or cancelled.', v),
  'provider-taken': v => t('This {provider} account is connected to another user. Choose a different one.', v),
  'provider-unknown': v => t('Your {provider} account is not connected to this portal. Ask for an invitation.', v) + ' ' +
    t('If you have a password, sign in with it, and connect the account under My account.'),
};
