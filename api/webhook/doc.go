// Package webhook delivers events to customers as HTTP requests, signed according to Standard Webhooks 1.0
// (https://www.standardwebhooks.com). docs/integrator/webhooks.md describes the receiver's side.
//
// The store writes an event in the same transaction as the change that causes it (store.Webhooks). A [Deliverer] runs on each node.
// One of them claims the event, sends it and records the result. If that node fails, the claim expires and another node sends the
// event. Delivery is therefore at least once, and receivers detect duplicates by the event's id.
//
// A [Feed] copies the events of calls, conferences and queues from the event stream (package events). A [Pusher] sends requests of
// the same format to push gateways, at once and without the store.
//
// Customers choose the URLs. To prevent server-side request forgery, [Reach] rejects private and local addresses at connect time,
// whatever DNS returned earlier.
package webhook
