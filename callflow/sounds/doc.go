// Package sounds gets the sounds that applications play to callers: files by their URL, and speech from a command or a server that the
// operator has named. It caches those used recently.
//
// Each customer has a share of the downloads, of the cache (cache.go), and of the memory for sounds that are playing (playlist.go).
package sounds
