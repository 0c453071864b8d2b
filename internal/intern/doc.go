// Package intern keeps large values that are usually zero, or equal for many callers, out of the structures that each call has.
package intern
