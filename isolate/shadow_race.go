//go:build race

package isolate

// shadowFactor leaves room for the race detector's shadow memory.
const shadowFactor = 6
