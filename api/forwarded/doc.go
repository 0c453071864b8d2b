// Package forwarded finds the client of a request that has come through reverse proxies.
//
// [Proxies.Resolve] is the only reader of the client's address and scheme in forwarding headers. It puts them into the request's
// RemoteAddr and TLS, where all handlers look, so no handler knows of proxies.
//
// It reads X-Forwarded-For and X-Forwarded-Proto, and never Forwarded (RFC 7239) or X-Real-IP. A proxy passes on the headers that it
// does not set, so with a second source a client could choose its address.
//
// [Header] reports that a request has passed any proxy, trusted or not. Such a request is not local.
package forwarded
