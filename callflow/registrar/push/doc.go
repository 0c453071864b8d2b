// Package push wakes sleeping mobile apps (RFC 8599), by a request to the gateway that the operator has set for the app.
//
// An app that is woken registers again, at any site. The node that waits for it finds that out by looking its user up, so nothing about
// a push is stored or replicated.
//
//	waker.go      wakes an app for a call, and waits for its REGISTER
//	refresh.go    wakes apps before their bindings expire
//	gateways.go   chooses a gateway, and tracks its failures
//	message.go    the request, and the choice between an app's tokens
package push
