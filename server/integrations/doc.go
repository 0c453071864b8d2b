// Package integrations wires the ways from a node to customers' systems: events, webhooks, e-mail, and the clients of applications.
package integrations
