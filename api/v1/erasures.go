package v1

import (
	"encoding/json"
	"fmt"
	"time"
)

// Subject says whose personal data is meant: a number, a user, or with neither a whole customer.
type Subject struct {
	Number     string `json:"number,omitempty" minLength:"1" maxLength:"128" doc:"A phone number, in any notation" example:"+49 89 123456"`
	User       string `json:"user,omitempty" minLength:"1" maxLength:"255" doc:"A SIP user's name or a person's e-mail address"`
	CustomerID string `json:"customerId,omitempty" minLength:"1" maxLength:"64" doc:"Alone: all its data. Otherwise: only in its data"`
	Unlisted   bool   `json:"unlisted,omitempty" doc:"Accept a SIP username that neither the customer nor its audit trail has"`
}

// NewErasure requests an erasure.
type NewErasure struct {
	Subject
	DryRun bool `json:"dryRun,omitempty" doc:"Only count the records"`
}

func (e *NewErasure) UnmarshalJSON(text []byte) error {
	type plain NewErasure
	return decodeWithoutNull(text, (*plain)(e))
}

// PersonalExport requests an export.
type PersonalExport struct{ Subject }

func (e *PersonalExport) UnmarshalJSON(text []byte) error { return decodeWithoutNull(text, &e.Subject) }

// decodeWithoutNull refuses null, because a number that a program has failed to fill in must not mean the whole customer.
func decodeWithoutNull(text []byte, request any) error {
	var fields map[string]any
	if err := json.Unmarshal(text, &fields); err != nil {
		return err
	}
	for name, value := range fields {
		if value == nil {
			return fmt.Errorf("%.20q is null; give a value, or leave it out", name)
		}
	}
	return json.Unmarshal(text, request)
}

// Erasure is a request with its progress. It has neither the number nor the name.
type Erasure struct {
	ID          string         `json:"id"`
	Kind        string         `json:"kind" enum:"number,user,customer"`
	CustomerID  string         `json:"customerId,omitempty" doc:"Absent: it reaches the data of all customers"`
	DryRun      bool           `json:"dryRun"`
	State       string         `json:"state" enum:"running,waiting,done" doc:"waiting: for the end of calls or recordings in progress"`
	RequestedAt time.Time      `json:"requestedAt"`
	Until       time.Time      `json:"until" doc:"Calls that begin later are kept"`
	Records     map[string]int `json:"records" doc:"How many of each kind were erased so far, or would be"`
	InUse       []SubjectUse   `json:"inUse,omitempty" doc:"Configuration that still names the subject. Not in lists, nor while running"`

	Deferred []Deferral `json:"deferred,omitempty" doc:"Records that are erased later, without another request, although the state is done"`
	Kept     []string   `json:"kept,omitempty" doc:"Kinds of records with entries of the operator, which only an operator's request erases"`
}

// Deferral is a kind of records that the operator still needs.
type Deferral struct {
	Kind  string    `json:"kind" enum:"traces,usage-records"`
	Until time.Time `json:"until,omitzero" doc:"The end of their protection period. Absent: until the operator releases them"`
	Holds []string  `json:"holds,omitempty" doc:"Only for operators: the ids of the legal holds that keep them"`
}

// SubjectUse is a part of the configuration that names a subject.
type SubjectUse struct {
	Kind       string `json:"kind" example:"callback"`
	Name       string `json:"name,omitempty"`
	CustomerID string `json:"customerId,omitempty"`
}
