// The API identifies a SIP user in a customer's domain as 101@acme.example.com. Its people know it as 101.

import { t } from './i18n.js';

/** @param {string} username */
export const localName = username => username.split('@')[0];

/** @param {{username: string, name?: string}} user */
export const displayName = ({ username, name }) => name || localName(username);

/**
 * The rows that say where a phone registers, and as whom.
 * @param {{server: string, username: string, domain?: string}} settings
 * @returns {[string, string][]}
 */
export const addressRows = ({ server, username, domain }) => domain
  ? [[t('SIP domain'), domain], [t('Outbound proxy'), server], [t('Username'), username]]
  : [[t('SIP server'), server], [t('Username'), username]];
