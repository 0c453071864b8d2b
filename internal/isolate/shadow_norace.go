//go:build !race

package isolate

const shadowFactor = 1

// outOfMemory are the messages of a child that has reached its memory limit.
var outOfMemory = []string{"out of memory", "cannot allocate memory"}
