package store

import "strconv"

// Q850 is a cause value of ITU-T Q.850, from 1 to 127. Telephone networks give one for the end of each call, and SIP carries it in
// the Reason header (RFC 3326, RFC 6432). 0 means that there was none.
type Q850 uint8

var q850Names = map[Q850]string{
	1: "unallocated number", 3: "no route to destination", 16: "normal call clearing", 17: "user busy", 18: "no user responding",
	19: "no answer from user", 20: "subscriber absent", 21: "call rejected", 22: "number changed", 26: "answered elsewhere",
	27: "destination out of order", 28: "invalid number format", 31: "normal, unspecified", 34: "no circuit available",
	38: "network out of order", 41: "temporary failure", 42: "switching equipment congestion", 47: "resource unavailable",
	88: "incompatible destination", 102: "timer expired", 127: "interworking",
}

// String returns the value, with its meaning if it is a common one.
func (q Q850) String() string {
	if name, known := q850Names[q]; known {
		return strconv.Itoa(int(q)) + " (" + name + ")"
	}
	return strconv.Itoa(int(q))
}

// invitesRetry reports whether a switch that gets this cause before the answer tries another route. Only the values up to 31 are
// about the called party, except for the two that report a missing route.
func (q Q850) invitesRetry() bool { return q > 31 || q == 2 || q == 3 }

// Ending is how one leg of a two-party call has ended. Its JSON is the format between nodes.
type Ending struct {
	Cause  ReleaseCause `json:"Cause"`
	Status int          `json:"Status,omitzero"` // of the final response that refused the call; 0 if there was none
	Q850   Q850         `json:"Q850,omitzero"`
}

// Ending returns how a call has ended.
func (c Call) Ending() Ending {
	e := Ending{Cause: c.Cause, Q850: c.Q850}
	if c.SIPStatus >= 300 {
		e.Status = c.SIPStatus
	}
	return e
}

// callerStatuses maps the final responses that are about the called party to those that its caller gets. 485 and 608 would need
// header fields that are not passed on (RFC 3261 section 21.4.23, RFC 8688). 483 reports a forwarding loop.
var callerStatuses = map[int]int{
	404: 404, 410: 410, 480: 480, 483: 483, 484: 484, 485: 404, 486: 486, 600: 600, 603: 603, 604: 604, 607: 607, 608: 603,
}

// ForCaller returns the ending reported to a caller whose callee was not connected. A fault on the callee's side becomes "no answer": a
// challenge or a redirect is not meant for the caller, and a server error would make its carrier retry elsewhere.
func (e Ending) ForCaller() Ending {
	switch e.Cause {
	case CauseBusy, CauseDeclined, CauseNoNumber, CauseRefused:
	default:
		e.Cause = CauseNoAnswer
	}
	e.Status = callerStatuses[e.Status]
	if e.Q850.invitesRetry() {
		e.Q850 = 0
	}
	return e
}
