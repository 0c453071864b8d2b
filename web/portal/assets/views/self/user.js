// The SIP user who has signed in, or the phone of the person who has.

import { get, me, path } from '../../api.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';

/**
 * ownName may have to ask, because a page begins to load before the session is known.
 * A node of the last release gives only the name.
 * @returns {Promise<string>}
 */
export const ownName = async () => me.sipUser ?? (await get('/session')).sipUser ?? me.name;

/** @param {string} resource */
export const ownPath = async resource => path('sip-users', await ownName(), resource);

/** softphoneLink is for the first page of a person, who may have no phone. */
export const softphoneLink = () =>
  me.sipUser && h('a', { href: '/phone/', target: '_blank', class: 'button' }, t('Open the browser phone'));
