// Package numbers has the operations on access numbers and call links.
package numbers
