// Package directory resolves the names in SIP URIs to SIP users and rooms.
package directory
