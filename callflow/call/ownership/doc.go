// Package ownership decides which node owns a call.
package ownership
