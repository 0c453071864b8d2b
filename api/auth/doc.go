// Package auth authenticates API requests and manages the credentials of portal users.
//
// A request is authenticated by an API token (Authorization: Bearer), by a session cookie, or, on an open API, by coming from
// this machine. [Service.Authenticate] stores the resulting [Caller] in the request's context, where handlers read it with
// [CallerOf]. Each operation requires an [Access] level, which the caller's role must allow.
//
// A portal user (store.Person) signs in with a password and an optional TOTP code, or through an OpenID Connect provider.
// A session is an API token that belongs to a person. Invitations and password resets use one-time links. Tokens, sessions
// and links have the same kind of secret, of which the store holds only the hash.
//
// A SIP user signs in with its SIP password, and gets [RoleUser]. Its session is signed instead of stored, so there is no row that an
// earlier release could take for a customer's token.
//
// An employee (a member or a receptionist) has the scope of its own rooms. For single requests, [ActAs] lets it act as its SIP user, or
// at the switchboard.
//
// The package registers no routes: package api/people does. Errors for the client carry their HTTP status.
package auth
