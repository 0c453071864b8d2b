// Package callflow screens the SIP requests of a node and dispatches them. It assembles the call core, and gives each admitted
// INVITE to the application of the called number. It imports no application: cmd/node/server and cmd/node/office register them.
//
//	app/*  ──►  member, outbound, transfer  ──►  call  ──►  leg  ──►  signaling
//
//	call           one leg with its trace, charge and failover
//	member, focus  a call in a conference: at its ingress, and at the node that hosts the conference
//	outbound       calls to numbers, SIP URIs and SIP users
//	hairpin        calls to our own numbers
//	transfer, subscription, registrar, browser
//	               REFER, SUBSCRIBE, REGISTER, and the join page
//	app/conferencing, app/bridge, app/callback, app/program
//	               the applications for rooms, two-party calls, callback and customers' call control
//	app/park, app/pickup, app/queue, app/agentcodes, app/voicemail, app/forwardcodes
//	               the office's applications; docs/contributor/recipes.md says how to add one
//	activity, officestate, officesync
//	               the office's live calls, the state that phones change, and their replication
//	forwarding, speeddial, groups, mailbox, messaging
//	               the office's features on that state
//	notifier, lamps, presence
//	               phones' subscriptions, and their event packages
//
// The tests of this package run the whole core, with all applications, on three nodes.
//
// # Files
//
//	config.go        what an Engine depends on
//	engine.go        assembles the core, and runs it
//	applications.go  registers applications, and picks the one for a call
//	admission.go     call rules and the called number
//	identity.go      caller ID and privacy
//	digest.go        passwords, also of REGISTER and SUBSCRIBE
package callflow
