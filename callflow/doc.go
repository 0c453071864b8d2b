// Package callflow takes a call from its INVITE to its end: it admits the caller, asks for the
// access code, joins the caller to a conference, and charges for the stay.
//
// It joins signalling, media, conferences, billing and sites. Conferences, billing and sites do not
// know one another.
//
// A call is a telephone (package leg) and an application. There are two of these: call, of a caller
// whose call this node has, and guest, of one whom another node has sent to a conference here. Package
// journey decides where a caller goes next.
//
// # Files
//
// A call, in the order in which things happen:
//
//	engine.go        takes each INVITE, and has the node's calls
//	line.go          what every call has: a telephone, and a trace (trace.go) with its SIP messages (messages.go)
//	caller.go        who calls: caller ID and privacy
//	admission.go     whether the call is answered: call rule, password, called number
//	answering.go     the answer, which may come after the prompts
//	call.go          the state of one call, and what it does with each event
//	browser.go       callers of the join page: link or code; scene.go tells the page who is in
//	languages.go     the language that the caller hears
//	codes.go         access codes, and who guesses them
//	schedule.go      callers who come when their room has no conference
//	joining.go       focus, seat, money, and into the conference
//	leaving.go       the charge, the last words, the BYE
//	callout.go       calls people into conferences
//	callback.go      calls somebody again whose call was lost
//	ringback.go      rings callers back who were not answered
//	connecting.go    calls two numbers, and connects them
//	transfer.go      transfers one of two who are connected
//	watching.go      tells telephones who is in their conference
//	visiting.go      tells SIP users of the conferences of their account's rooms
//	steering.go      telephones of moderators that call somebody in, or take somebody out
//	contact.go       forwards the calls to an account's number to its telephone
//	registering.go   notes where the telephones of SIP users are
//	ringing.go       rings all telephones of a SIP user
//	edge.go          has the site's edge call, for a node that the outside does not see
//	rerouting.go     has another site call where no carrier is in reach
//	abandon.go       the end of a call in which the program has panicked
//
// Calls that programs steer (package program), and commands to calls (package control):
//
//	live.go             what others may know of a running call, and its events
//	controlling.go      a command finds its call
//	program.go          a call's program begins, is kept, and ends
//	program_line.go     what it does with the telephone
//	program_meeting.go  into conferences, and out of them
//	program_ringing.go  calls that programs make
//	sip_calls.go        their limits and records, if they go to SIP users or addresses
//	referral.go         calls that programs have the peer make
//	early_input.go      how much a program gets of a caller who is not answered
//	queues.go           places in queues, and callers who are called back
//	listeners.go        programs that are participants
//
// A conference at another node:
//
//	membership.go    the caller's place in a conference, here or there
//	passage.go       how the caller's audio gets into its conference
//	forwarding.go    the ingress: calls the focus for its caller
//	commands.go      the ingress: gives the focus its caller's mutes, holds and other commands
//	guest.go         the focus: the caller of another node
//	hosting.go       seats for such callers, and questions about them
//	media_watch.go   whether the focus is still alive
//	focus_terms.go   what ingress and focus agree on by SDP
//	foci.go          the questions that nodes ask one another about callers
//	origins.go       what this node alone knows of callers whose conferences others have
//
// A node that is lost, or a conference that moves:
//
//	focus_lost.go    the focus is lost: the ingress brings its callers back in
//	unheard_keys.go  keys that were pressed while the focus was being lost
//	doubt.go         nodes that earlier callers could not reach
//	planned_move.go  the conference moves as planned: its callers follow
//	takeover.go      the ingress is lost, or stops: another node goes on with the call
//	comeback.go      a browser comes back to its call, at any node of the site
//	reflow.go        a telephone with TLS is reached where it has registered again
//	kept.go          what the site keeps of a call for that
//
// media_quality.go, media_report.go, media_live.go and grades.go have the quality of calls, name.go the
// names that callers record, and readable.go makes text from outside fit to be shown.
//
// # Phases
//
// A call is in exactly one phase. When the caller hangs up, it goes to ended from any of them.
//
//	dialogue ──► entering ◄──► conference
//	    │           │              │
//	    └───────────┴──────────────┴──► leaving ──► ended
//
//	dialogue     the caller hears prompts and keys in the access code, or was called and confirms
//	entering     it is on the way into a conference, for the first time or after the last one was lost
//	conference   it is in a conference, here or at another node
//	leaving      it hears its last words, and then gets a BYE
//
// A program's call is in the dialogue whenever it is in no conference, and comes back there from entering and conference.
//
// A call that is taken over from another node begins in the dialogue or, if it was in a conference, by
// entering.
//
// # Conferences at another node
//
// The ingress keeps the dialog, the stay and the trace, and mixes the caller (conference.Branch). The focus has the seat,
// and tells the ingress what the conference decides. When the focus is lost, or the conference moves, each caller gets a seat at
// the next focus, with the role and mutes that it had. Meanwhile callers hear one another.
//
// The call from the ingress to the focus has no audio. It has some only if one of the two nodes is of the release before, or
// is an edge: then the ingress relays RTP, and the focus mixes.
//
// # Taking over a call
//
// From the answer on, the site's Raft group has what another node needs to go on with a call: the
// SIP dialog, the media, the stay, and role and mutes (package custody). The new node sends the
// telephone a re-INVITE in the same dialog. Each take-over raises the call's term by one, and
// the focus and the store obey only the node with the highest. A node that stood still for a while
// asks the group whether its calls are still its own. One that cannot reach the group asks the telephones.
//
// # Traces
//
// Every call leaves a trace in the store: each step, with time and outcome.
package callflow
