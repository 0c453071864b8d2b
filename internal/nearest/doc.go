// Package nearest finds the name that a mistyped one was meant to be. It is pure.
package nearest
