//go:build !amd64

package g722

// Vectorized reports whether this CPU can run batches.
func Vectorized() bool { return false }

func encodeLanes(*tables, *workspace, int)     { panic("g722: a batch needs AVX2") }
func decodeLanes(*tables, *workspace, int)     { panic("g722: a batch needs AVX2") }
func filterPairs(*filter, *int16, *int16, int) { panic("g722: a batch needs AVX2") }
