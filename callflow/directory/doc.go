// Package directory resolves the names in SIP URIs to SIP users and rooms. [Cache] spares the database the lookups of a burst of requests.
package directory
