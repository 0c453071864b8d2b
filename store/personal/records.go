package personal

import "github.com/conclave-voice/conclave/store"

// Step is a step of a trace, with the call that decides who may read it.
type Step struct {
	store.CallStep
	Call store.Call
}

// Recording is one in which a subject has taken part.
type Recording struct {
	store.Recording
	Segments []store.RecordingSegment
	Stays    []store.ParticipantID // the subject's; none for a customer
}

// Use is a part of the configuration that names a subject.
type Use struct {
	Kind, Name string
	Customer   store.CustomerID
}
