// Package sounds provides the sounds that applications play to callers: files by URL, and text-to-speech from a command or
// server that the operator has configured. It caches recently used sounds.
//
// Each customer has a quota of downloads, of the cache (cache.go), and of the memory for sounds that are playing (playlist.go).
package sounds
