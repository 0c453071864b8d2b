package signaling

// Notes are further headers for the responses to an INVITE, whichever part of the node sends them.
type Notes struct {
	// Progress goes into the provisional responses of Invite.Progress and Dialog.Report.
	Progress []Header
	// Refusal goes into a final response that refuses the call, before its own headers.
	Refusal []Header
}

// SetNotes replaces the notes of all later responses.
func (in *Invite) SetNotes(n Notes) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.notes = n
}

func (in *Invite) currentNotes() Notes {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.notes
}
