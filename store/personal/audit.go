package personal

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/store"
)

// namedAfterParties are the kinds of audited objects whose names are those of users, or are made of them.
var namedAfterParties = strings.Fields("sip-user person call-link conference recording transcript")

// HoldKind is that of a legal hold. Its entries stay whole, because they show why records were kept.
const HoldKind = "hold"

// agentField begins the name of the audited field that ends with a queue's agent.
const agentField = "loggedIn."

// AuditEntry removes a subject from one entry of the audit trail.
type AuditEntry struct {
	Subject Subject
	Kind    string // of the entry's object
	Own     bool   // the object is the subject
	Prose   bool   // its typed texts have display names, but no usernames
}

// ScrubObject returns the id or the name of the entry's object without the subject.
func (a AuditEntry) ScrubObject(text string) string {
	if slices.Contains(namedAfterParties, a.Kind) {
		return a.scrub(reference, text)
	}
	return a.scrub(attribute, text)
}

// ScrubFields returns the JSON of the entry's store.FieldChange list without the subject.
func (a AuditEntry) ScrubFields(text string) string {
	var before []store.FieldChange
	if json.Unmarshal([]byte(text), &before) != nil {
		return a.Subject.Scrub(text)
	}
	after := slices.Clone(before)
	for i, f := range before {
		c := contentOf(a.Kind, f.Name)
		after[i].Old, after[i].New = a.scrub(c, f.Old), a.scrub(c, f.New)
		if agent, named := strings.CutPrefix(f.Name, agentField); named {
			after[i].Name = agentField + a.scrub(reference, agent)
		}
	}
	if slices.Equal(before, after) {
		return text
	}
	scrubbed, _ := json.Marshal(after) // it was read from JSON
	return string(scrubbed)
}

func (a AuditEntry) scrub(c content, value string) string {
	switch s := a.Subject; {
	case c == setting || a.Kind == HoldKind || uuid.Validate(value) == nil:
		return value
	case a.Own:
		return ""
	case s.Kind != User || c == reference || c == remark && !a.Prose:
		return s.Scrub(value)
	case a.Prose:
		return s.ScrubProse(value)
	}
	return value
}

// ScrubRevision returns a revision's changed columns, a JSON object by the addresses of rows, without the subject's rows.
// The names of tables and columns are nobody's.
func (s Subject) ScrubRevision(text string) string {
	var rows map[string]json.RawMessage
	if json.Unmarshal([]byte(text), &rows) != nil {
		return s.Scrub(text)
	}
	before := len(rows)
	maps.DeleteFunc(rows, func(address string, _ json.RawMessage) bool {
		table, key, _ := strings.Cut(address, "/")
		if table == "sip_user" {
			_, key, _ = strings.Cut(key, "/") // after the realm
		}
		return (s.Kind == Number || table == "sip_user") && s.Is(key)
	})
	if len(rows) == before {
		return text
	}
	scrubbed, _ := json.Marshal(rows) // it was read from JSON
	return string(scrubbed)
}
