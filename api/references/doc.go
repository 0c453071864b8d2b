// Package references finds settings that name something that does not exist.
//
// Most such settings are refused when they are saved; see package lookup. The ones here are accepted, because their targets may be
// added later or removed afterwards: a number's user, a carrier's codec, a language, a site. [Warn] adds them to the response of a
// write, and [Dangling] lists them for the whole catalogue. Both use the same checks (checks.go).
package references
