// Package callflow screens the SIP requests of a node and dispatches them. It assembles the call core, and gives each admitted
// INVITE to the application of the called number. It imports no application: server and server/office register them.
//
//	app/*, office, jambonz  ──►  member, outbound, transfer  ──►  call  ──►  leg  ──►  sip/signaling
//
//	call, leg            one call with its trace and charge; its SIP dialog and media
//	callinfo, events     calls as the API and other nodes see them
//	custody, standby     failover to another node, and to another site
//	member, focus        a call in a conference: at its ingress, and at the node that hosts the conference
//	dialplan, directory  the meaning of a dialled number or name
//	outbound, trunk      calls to numbers, SIP URIs and SIP users; carriers
//	hairpin              calls to our own numbers
//	peermedia            the media negotiation between two parties
//	emergency, queueing  emergency calls; the queues of the office and of applications
//	intake, concurrency  overload control, and limits of concurrent calls
//	transfer, notifier, registrar
//	                     REFER, SUBSCRIBE and REGISTER
//	browser, ims         calls from the meeting page, and from an IMS core
//	ivr, video, captions access codes and menus; phones' video; speech recognition
//	peers                the RPCs about calls and conferences
//	app                  the applications for rooms, two-party calls and callback
//
// The tests of this package run the whole core, with all applications, on three nodes.
//
// # Where to start
//
//	engine.go        assembles the core, and runs it
//	applications.go  registers applications, and picks the one for a call
//	admission.go     call rules and the called number
package callflow
