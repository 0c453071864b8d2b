// Package debian has the files of the Debian package, and the tests of its scripts.
package debian
