// Package cost measures what an idle node and a two-party call cost, beside the last release. It has only tests, which
// scripts/benchmarks runs with their sizes in the environment. They record figures, and fail only if a load does.
package cost
