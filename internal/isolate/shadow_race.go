//go:build race

package isolate

// shadowFactor leaves room for the race detector's shadow memory.
const shadowFactor = 6

// outOfMemory are the messages of a child that has reached its memory limit.
var outOfMemory = []string{"out of memory", "cannot allocate memory", "ThreadSanitizer failed to allocate", "address space collisions"}
