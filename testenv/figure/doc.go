// Package figure passes measured values from loads and tests to scripts/benchmarks, and takes their medians.
package figure
