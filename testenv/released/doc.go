// Package released provides the programs of earlier releases, for upgrade tests and benchmarks.
//
// It builds them from the Git history, and keeps them in the user's cache directory. CONCLAVE_TEST_RELEASES may instead name a
// directory of built programs, each named by its commit.
package released
