// Package answerratio decides whether a carrier's answer ratio has fallen below half of its own usual level.
//
// It judges samples of a fixed number of attempts, and not periods, so a quiet night proves nothing. A customer fills at most half of
// a sample. One that dials wrong numbers, however fast, thus neither causes a drop nor hides one.
package answerratio
