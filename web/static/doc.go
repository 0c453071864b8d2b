// Package static serves web pages that are embedded in the binary. Files are compressed, are cached by browsers until the binary
// changes, and have a content security policy that allows no other origin.
package static
