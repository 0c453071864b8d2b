// Package applications has the operations on customers' applications, their scripts, and webhooks.
package applications
