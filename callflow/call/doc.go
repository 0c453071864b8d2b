// Package call is the core of every call: one SIP leg with its trace, its charge and its failover. It knows no conference,
// customer application or browser.
//
// # Applications and parts
//
// A [Call] has one [App], which decides what the caller hears and where the call goes, and any number of [Part]s, which add
// a concern such as conference membership or call control. Each [Event] goes to the parts, the newest first, and then to
// the application, until one consumes it.
//
// All of them run on the call's turn: one goroutine at a time, which exists only while there is something to do (package
// leg). They need no locks, and should block only briefly. Other goroutines use [Call.Do] and [Call.InTurn]; methods that
// they may call directly say so.
//
// # States
//
//	active ──► releasing ──► ended
//	   └───────────────────────┘
//
// A releasing call plays its farewell prompts, and then sends a BYE. A call is active before its answer, too.
//
// # Failover
//
// From the answer on, the site's Raft group has a [Checkpoint] of the call: the SIP dialog, the media, the stay, and the
// saved state of each part (package custody). When the node is lost or stops, another node restores the call and sends a
// re-INVITE in the same dialog. A call that still rings has a checkpoint too, by which another node can end it.
//
// Package ownership decides which node has a call, and package ending where its billed time ends. This package gathers
// the facts for both, and carries out their decisions.
//
// # Where to start
//
//	app.go, event.go         the interface of call handlers, and their events
//	node.go                  state shared by the calls of a node; table.go lists them, tasks.go owns their goroutines
//	base.go, trace.go        the leg and the trace, also for calls from other nodes
//	root.go, reception.go    the trace's links to the other legs of the call, and its reports on the audio
//	call.go, party.go        a call, and the identity of its remote party
//	answer.go, release.go    its beginning and its end; ending.go chooses the final status and the Q.850 cause
//	legevents.go             turns the leg's callbacks into events; video.go finds the part for its video
//	audio.go, charge.go      prompts; money. overlay.go has background sounds, and extras.go the money for extra services
//	settle.go                the evidence for the end of its stays; gaps.go has the outages within them that are free
//	checkpoint.go            the saved state; failover.go replicates it, and ringing.go ends a call that was not answered
//	ownership.go             the facts and the effects of package ownership; the next four lines have the longer effects
//	takeover.go, reach.go    resume the call of another node, by the best route; outcomes.go counts the results
//	handover.go              offers a call to another node in a drain, a stop or an overload
//	stall.go                 a stall of this node, and the silence of an endpoint
//	lostaddress.go           ends a ringing call whose service address is missing; latebye.go sends an answered call's BYE later
//	migration.go             a call that comes from another site; siteguard.go has that site's fences
package call
