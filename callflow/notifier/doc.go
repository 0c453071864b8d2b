// Package notifier serves the subscriptions of phones to event packages (RFC 6665).
package notifier
