// Package browser serves the calls of the meeting page (package web/meeting).
//
// The page calls a room by its id. A link or an access code in the INVITE replaces the password and the IVR (admission.go).
// After that it is an ordinary call, except that the page gets updates and sends commands by SIP INFO, and reconnects by itself
// after a failover, a network change or a reload.
//
//	page.go, roster.go        the updates
//	status.go                 tells the focus of a weak or lost connection
//	meeting.go                polls the focus once for all pages of a conference
//	commands.go, dialout.go   the commands, which are retried across a failover
//	placement.go              those for breakout rooms and language channels
//	bans.go                   what a ban recognizes a page by, and the list of bans
//	timetable.go              the scheduled end, and extending it
//	chat.go                   chat messages, and who may read them
//	history.go                restores the chat for latecomers from the pages' copies
//	signals.go, private.go    messages that are not kept; the delivery of private ones
//	files.go                  tickets for the files in the chat (package chatfiles)
//	reactions.go              the set of reactions, and their rate limits
//	captions.go               pushes captions
//	results.go, refusal.go    the stable codes of refused commands and INVITEs
//	receipts.go               acknowledges commands, and executes a repeated one once
//	reconnect.go              a new INVITE that continues the call
//	mediapath.go              ends a call whose media never gets through, without a charge
//	unload.go                 holds the seat during a reload, and frees that of a closed tab
//
// The visitor of a call link (package weblink) is admitted here (visitor.go), and is then an ordinary outside caller. sockets.go
// finds its page after a failover.
package browser
