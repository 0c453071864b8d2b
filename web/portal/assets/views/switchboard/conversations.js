// The API lists one call for each leg. This module groups them into what a receptionist thinks of as one call.

/**
 * @typedef {object} Call an item of list-live-calls
 * @property {string} id
 * @property {'in' | 'out'} direction
 * @property {string} from
 * @property {string} to
 * @property {'ringing' | 'answered'} status
 * @property {string} startedAt
 * @property {string} [accountId]
 * @property {string} [user]
 * @property {'calling' | 'ringing' | 'active' | 'holding' | 'held' | 'parked'} [state]
 * @property {string} [otherCallId]
 * @property {string} [hairpinCallId]
 * @property {string} [conferenceId]
 * @property {string} [participantId]
 * @property {string} [roomName]
 * @property {string} [queue]
 * @property {number} [slot]
 * @property {boolean} [answerable]
 * @property {boolean} [muted]
 * @property {boolean} [held]
 * @property {boolean} [recording]
 * @property {boolean} [canStartRecording]
 * @property {boolean} [canStopRecording]
 */

/**
 * @typedef {object} Conversation
 * @property {string} id that of its oldest call
 * @property {'conference' | 'parked' | 'ringing' | 'held' | 'talking' | 'connected'} state connected: to a menu, mailbox, queue or room
 * @property {Call[]} calls all its legs, the oldest first
 * @property {Call[]} parties the legs that lead to people, one for each ringing user
 * @property {Call} subject the party that hold, transfer and park apply to
 * @property {Call} [own] the leg of the user's own phone
 */

/**
 * @param {Call[]} calls
 * @param {string} ownUser the SIP user whose phone is on the user's desk, or empty
 * @returns {Conversation[]} the oldest first
 */
export function conversationsOf(calls, ownUser) {
  const hairpins = new Set(calls.flatMap(call => call.hairpinCallId ? [call.id, call.hairpinCallId] : []));
  return linked(calls.toSorted((a, b) => Date.parse(a.startedAt) - Date.parse(b.startedAt))).flatMap(legs => {
    const people = legs.filter(call => !hairpins.has(call.id));
    const parties = people.filter(call => call.state !== 'ringing' || !call.user || call === ringingPhone(people, call.user));
    if (parties.length === 0) return [];
    const own = parties.find(call => call.user === ownUser);
    const others = parties.filter(call => call !== own && call.state !== 'ringing');
    const subject = others.find(call => !call.user) ?? others[0] ?? parties[0];
    return [{ id: legs[0].id, state: stateOf(legs, parties), calls: legs, parties, subject, own }];
  });
}

/**
 * Returns the one of a user's ringing phones that stands for all: if possible, one that the switchboard can answer.
 * @param {Call[]} calls
 * @param {string} user
 */
function ringingPhone(calls, user) {
  const ringing = calls.filter(call => call.state === 'ringing' && call.user === user);
  return ringing.find(call => call.answerable) ?? ringing[0];
}

/**
 * Returns the sets of calls that a bridge, a conference or a hairpin connects, in the order of the calls.
 * @param {Call[]} calls
 * @returns {Call[][]}
 */
function linked(calls) {
  /** @type {Map<string, string>} a union-find forest */
  const parents = new Map();
  const rootOf = (/** @type {string} */ id) => {
    while (parents.has(id)) id = /** @type {string} */ (parents.get(id));
    return id;
  };
  for (const call of calls) {
    for (const link of [call.otherCallId, call.hairpinCallId, call.conferenceId]) {
      if (link && rootOf(link) !== rootOf(call.id)) parents.set(rootOf(call.id), rootOf(link));
    }
  }
  /** @type {Map<string, Call[]>} */
  const sets = new Map();
  for (const call of calls) sets.set(rootOf(call.id), [...sets.get(rootOf(call.id)) ?? [], call]);
  return [...sets.values()];
}

/**
 * @param {Call[]} legs
 * @param {Call[]} parties
 * @returns {Conversation['state']}
 */
function stateOf(legs, parties) {
  if (legs.filter(call => call.conferenceId && !call.otherCallId).length > 1) return 'conference';
  if (legs.some(call => call.state === 'parked')) return 'parked';
  if (parties.some(call => call.status === 'ringing')) return 'ringing';
  if (parties.some(call => call.state === 'held' || call.state === 'holding')) return 'held';
  return parties.length > 1 ? 'talking' : 'connected';
}
