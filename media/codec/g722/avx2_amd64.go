package g722

import "golang.org/x/sys/cpu"

// Vectorized reports whether this CPU can run batches.
func Vectorized() bool { return cpu.X86.HasAVX2 }

// encodeLanes encodes the first n steps, at least one.
//
//go:noescape
func encodeLanes(t *tables, w *workspace, n int)

// decodeLanes decodes the first n steps, at least one.
//
//go:noescape
func decodeLanes(t *tables, w *workspace, n int)

// filterPairs computes n pairs from n+11. n is a positive multiple of filterBlock. out may overlap in, if it does not begin later.
//
//go:noescape
func filterPairs(f *filter, out, in *int16, n int)
