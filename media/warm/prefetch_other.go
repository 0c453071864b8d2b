//go:build !amd64 && !arm64

package warm

func prefetch(address, size uintptr) {}
