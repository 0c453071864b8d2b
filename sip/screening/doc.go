// Package screening identifies and authenticates callers, and protects passwords and access codes against brute force.
//
// It has three parts, in the order in which a call meets them:
//
//   - [Decide] picks the call rule. The caller is trusted by its address, must authenticate, or is rejected. Without a
//     matching rule it is rejected.
//   - [Guard] counts wrong passwords and access codes. Too many cause a lockout, which is longer each time.
//   - [Challenger] is the server side of digest authentication (RFC 3261 section 22, RFC 7616, RFC 8760).
//
// A caller without credentials gets 401 with a challenge, and retries:
//
//	Verify ──Accepted──► the call proceeds; during a lockout, Guard.Judge treats it as Wrong
//	       ──Missing───► 401, new challenge
//	       ──Stale─────► 401, new challenge with stale=true; not counted as a failure
//	       ──Wrong─────► 401, new challenge; Guard.Judge counts it
//	       ──Malformed─► 400
//
// # Brute force
//
// Failures are counted by properties that a caller cannot choose ([Guesser]): its number if a trusted network asserts it,
// its user name and network if it has authenticated, and otherwise its network. During a lockout every code or password
// is reported as wrong, after the usual delay.
//
// An attacker may use a new number for each attempt. The guard then considers the whole code space under attack: a
// caller's first wrong code uses up its free attempts, and the guard's owner delays the result for all callers. The right
// code is still accepted. An account whose password is attacked from many networks is treated likewise, so that an
// attacker cannot lock its owner out.
//
// Nodes share failures ([Guard.TakeUpdates], [Guard.ApplyUpdates]), and a starting node copies the counters of the others
// ([Guard.KeyStates], [Guard.Learn]).
//
// # Nonces
//
// Nonces are not stored. Each is signed with a key that only this process has, and is bound to the caller's address. The
// highest count (nc) of each nonce in use is stored, to prevent replay. That cache is bounded: when it is full, the holder
// of the oldest nonce is challenged again. Credentials without qop have no count, so their nonce is good for one request.
// Other nodes take none of this node's nonces.
//
// The package does no I/O: its owner looks up rules and users. No error or log contains a password, a hash or a digit.
package screening
