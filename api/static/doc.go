// Package static serves pages that are part of the program: compressed, kept by browsers until the program changes, and under a
// content security policy that allows nothing from elsewhere.
package static
