//go:build !race

package isolate

const shadowFactor = 1
