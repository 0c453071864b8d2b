// Package ownership decides which node owns a call. Each node that has the call has a [Machine], which takes events and returns effects.
// It does no I/O and reads no clock; package call carries the effects out.
//
// # Who decides
//
// Within a site, the Raft group decides. It stores each call's checkpoint with one owner. A takeover is tentative until the endpoint has
// accepted the new node's re-INVITE and that node has confirmed it in the group. Until then the old node may take the call back. Both are
// Raft entries, so one node wins (package custody). The winner raises the term of the call's stays, a counter of their owners. The
// conference and the database obey only the highest.
//
// No quorum spans two sites, so between them the endpoint decides. It refuses a request whose CSeq is below the last one (RFC 3261
// section 12.2.2). If it has accepted the standby site, and that site has confirmed it, the call is that site's for good, and a
// second re-INVITE leaps past every CSeq that the old site may use.
//
// A node that loses a call drops it without a BYE and without a charge. Package billing/ending says where billed time ends.
//
// # States
//
//	Ringing --> Answering --> Owned <--------------------------- Taking <-- another node's checkpoint
//	                          | ^                                  |
//	        +----------+------+-+---+------------+                 |
//	     Stalled   Contested    Yielding     Offering              |
//	        +----------+------+-----+------------+                 |
//	                          v                                    |
//	                         Gone <--------------------------------+
//
// Ringing: the call is not answered. It cannot move, because its INVITE transaction is bound to this node. If the node fails, another
// one waits [StallGrace] for it, and then ends the call. This node ends it if its service address is missing for as long.
//
// Answering: the checkpoint has the answer, and the 200 or its ACK is on its way. From here on the call can fail over. Outbound calls
// and calls with early media skip this state.
//
// Owned: this node serves and charges the call. If it knows no Raft leader and the RTP stops, it probes the endpoint, and drops a call
// that has seen a higher CSeq. For 40 s after any contest it also probes a silent endpoint, and recaptures one that has followed the loser.
//
// Stalled: the node has not run for seconds, so the call may have moved. The call does nothing, and only an endpoint that sends audio gets
// any. It goes on when the group names this node and the standby site has had time to answer, or when RTP still arrives after 3 s.
//
// Contested: the group shows another node's tentative takeover. This node serves the call on, and takes it back after a second, unless
// the other has confirmed by then. A re-INVITE then undoes whatever the other has sent.
//
// Yielding: the standby site does not answer, and the endpoint refuses even a CSeq that passes a failed takeover. The call waits without
// audio. It is recaptured if the standby site turns out not to have it, and dropped if that has it or stays silent for 30 s.
//
// Offering: the node drains, stops or is overloaded, and another one tries the endpoint. If that fails, the call stays.
//
// Taking: this node has another's checkpoint, and tries the endpoint for up to [RecoveryTimeout]. It sends no BYE and touches neither the
// stay nor the conference before the group has confirmed. A call of this site that is not reached is ended then. One of another site is
// left alone, because that site may be alive.
//
// Gone: another node has the call, so it has ended at this one. The group's word leads here from any state.
//
// # The standby site
//
// An answered call also has a [Guard]. A lapse is a time without contact to the standby site. It begins 2 s before that site may take
// calls over (package siteloss), and ends when that site has reported all its takeovers.
//
//	InContact --> Doubtful --> Fencing --> Fenced         Uncopied <-- a new call
//	    ^-------------+-----------+----------+---------------+  the lapse ends
//
// InContact: the standby site has a copy of the checkpoint, and does not use it.
//
// Doubtful: the standby site may have the call. If the call is certainly here, it is fenced. Otherwise a fence could steal it back, so the
// endpoint is only probed. While that is silent, it gets no BYE, and the call's records are provisional ([Machine.InDoubt]).
//
// Fencing: a re-INVITE with a much higher CSeq was sent, and is not accepted so far. The standby site gets no copy of that CSeq.
//
// Fenced: the endpoint refuses the standby site, so a site that still reaches its callers keeps them. Some calls keep raising their CSeq
// ([Lease]). If that stops, or the site's SIP addresses stop answering, the standby site passes the fences.
//
// Uncopied: the call has begun or arrived during the lapse, so the standby site does not know it.
//
// An endpoint that ignores the CSeq cannot be fenced, and moves. Its old node stops sending audio when a steady stream of RTP has ended,
// and drops the call when contact is back.
//
// # Files
//
//	machine.go    the states, and Step; facts.go, events.go and effects.go are its input and output
//	stall.go      Stalled, and whether the endpoint has hung up meanwhile
//	contest.go    Contested, probes and recaptures; stream.go is for endpoints that ignore the CSeq
//	guard.go      the standby site, and Yielding; lease.go renews fences
//	handover.go   Offering
//	takeover.go   Taking
//	explore/      runs these machines through all short schedules of faults
package ownership
