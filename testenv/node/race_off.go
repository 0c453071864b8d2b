//go:build !race

package node

// raceBuild says that this test is built with the race detector.
const raceBuild = false
