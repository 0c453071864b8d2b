// Package spokenname prepares the name that a caller records, by which a conference announces the caller.
package spokenname
