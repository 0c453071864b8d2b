// Package langtest checks the catalogues of the page in the test's directory. It leaves the keys in scripts to tsc.
package langtest
