package personaldata

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/office/mailbox"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// What users call the records.
const (
	VoiceMail = "voice-mail"
	Greetings = "greetings"
	Messages  = "instant-messages"
	Settings  = "phone-settings"
)

// table describes one of the office state.
type table struct {
	name string
	kind string // empty: its records are neither counted nor exported
	// read returns what a value says. If it is nil, a record concerns only its owner.
	read func(value []byte) content
}

type content struct {
	parties []string
	dials   string    // a stored destination
	said    string    // by somebody who may not be the subject
	at      time.Time // of its call; zero: that of the record
}

const (
	recipients    = "mailbox.used"
	voiceMessages = "mailbox.message"
)

// tables has messages before the records that share their keys.
var tables = []table{
	{voiceMessages, VoiceMail, readVoiceMessage},
	{"mailbox.draft", "", readVoiceMessage},
	{"mailbox.heard", "", nil},
	{"mailbox.text", "", func(v []byte) content { return content{said: decode[string](v)} }},
	{"mailbox.greeting", Greetings, nil},
	{"mailbox.pin", "", nil},
	{"mailbox.listener", Settings, func(v []byte) content { return content{parties: []string{decode[string](v)}} }},
	{recipients, "", nil},
	{"message", Messages, readInstantMessage},
	{"forwarding", Settings, func(v []byte) content { return content{dials: decode[struct{ To string }](v).To} }},
	{"speed-dial", Settings, readDestination},
	{"last-dialled", Settings, readDestination},
	{"do-not-disturb", Settings, nil},
	{"emergency-call", "", nil},
	{"sign-out", "", nil},
	{"night-key", "", nil},
	{"conference-extension", "", nil},
	{"queue-login", Settings, nil},
}

// decode returns the zero value for an unreadable record, which its table reports.
func decode[T any](value []byte) (v T) {
	_ = json.Unmarshal(value, &v)
	return v
}

func readDestination(value []byte) content { return content{dials: decode[string](value)} }

func readVoiceMessage(value []byte) content {
	m := decode[mailbox.Message](value)
	return content{parties: []string{m.From.Number, m.To}, at: m.At}
}

func readInstantMessage(value []byte) content {
	m := decode[struct {
		From, To string
		Body     struct{ Data []byte }
	}](value)
	return content{parties: []string{m.From, m.To}, said: string(m.Body.Data)}
}

// Record is one that concerns a subject.
type Record struct {
	officestate.Record
	// Label is one of the constants, or empty for a secret, a part of another record, and the words of others.
	Label string
}

// Find returns the records of some subjects, table by table.
func Find(state *officestate.State, set personal.Set) (found []Record) {
	type owner struct {
		customer store.CustomerID
		key      string
	}
	names := map[owner]string{} // a removed user's key is unknown, but its mailbox has its name
	for _, r := range state.Records(recipients) {
		names[owner{r.Customer, r.Owner}] = decode[string]([]byte(r.Value))
	}
	messages := map[officestate.Key]bool{}
	for _, t := range tables {
		for _, r := range state.Records(t.name) {
			own, mentioned := t.judge(set, r, names[owner{r.Customer, r.Owner}])
			key := officestate.Key{Customer: r.Customer, Owner: r.Owner, ID: r.ID}
			switch {
			case own:
				found = append(found, Record{r, t.kind})
				messages[key] = messages[key] || t.name == voiceMessages
			case mentioned || messages[key]:
				found = append(found, Record{Record: r})
			}
		}
	}
	return found
}

func (t table) judge(set personal.Set, r officestate.Record, ownerName string) (own, mentioned bool) {
	var c content
	if t.read != nil {
		c = t.read([]byte(r.Value))
	}
	if c.at.IsZero() {
		c.at = time.UnixMicro(r.Version)
	}
	text := strings.Join(append([]string{ownerName, c.said, c.dials}, c.parties...), `"`)
	for _, s := range set.Concerning(r.Customer, c.at, r.Owner, text) {
		own = own || s.HasKey(r.Owner) || s.Is(ownerName) || s.IsDestination(c.dials) || slices.ContainsFunc(c.parties, s.Is)
		mentioned = mentioned || s.Is(c.said)
	}
	return own, mentioned
}

// Holder deletes what Find returns.
func Holder(state *officestate.State) personal.Holder {
	return func(set personal.Set, dryRun bool) (personal.Counts, error) {
		counts := personal.Counts{}
		var records []officestate.Record
		for _, r := range Find(state, set) {
			records = append(records, r.Record)
			if r.Label != "" {
				counts[r.Label]++
			}
		}
		if dryRun {
			return counts, nil
		}
		return counts, state.Delete(records)
	}
}
