//go:build amd64 || arm64

package warm

// prefetch asks for each line of the cache that a piece of memory is in, and does not wait.
func prefetch(address, size uintptr)
