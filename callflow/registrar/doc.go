// Package registrar is the SIP registrar and location service (RFC 3261 section 10).
//
// Each node of a site has all of the site's bindings in memory, so they survive any node's failure and need neither the database nor
// the Raft log. Nodes poll one another for changes ([Follower]); the later version of a binding wins. Each node also
// writes them to its disk ([File]), so they outlive a restart of the whole site.
//
// A binding is valid only with the password and account that it was created with ([Binding].Proof), so removing a user needs no
// notification.
//
// Other features learn of registrations by [Service.Watch], and send requests to a phone by [Service.Send]. Package push wakes mobile apps.
package registrar
