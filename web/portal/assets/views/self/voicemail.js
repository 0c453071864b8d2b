// A SIP user's own mailbox.

import { load as loadMailbox } from '../voicemail.js';
import { ownName } from './user.js';

export { draw, every } from '../voicemail.js';

export const load = async () => loadMailbox(await ownName());
