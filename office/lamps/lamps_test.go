package lamps

import (
	"context"
	"encoding/xml"
	"strings"
	"testing"
	"time"

	"github.com/jonboulle/clockwork"

	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/office/usersettings"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/replication/officestate"
	"github.com/conclave-voice/conclave/store"
)

var (
	bob  = activity.Party{Customer: "acme", Name: "bob"}
	view = notifier.View{Entity: "sip:102@pbx.example;user=phone", Version: 7}

	ringing = activity.Dialog{
		Called: true, SIPCallID: "abc", LocalTag: "phone", RemoteTag: "node", Remote: "+4930111", RemoteName: "Eve",
	}
	calling = activity.Dialog{SIPCallID: "secret", Remote: "secret"}
	talking = activity.Dialog{Answered: true, SIPCallID: "secret", Remote: "secret"}
	holding = activity.Dialog{Called: true, Answered: true, Holds: true, SIPCallID: "secret", Remote: "secret"}
)

const (
	ringingText = `<dialog id="102" call-id="abc" local-tag="phone" remote-tag="node" direction="recipient"><state>early</state>` +
		`<remote><identity display="Eve">sip:+4930111@pbx.example</identity><target uri="sip:102@pbx.example;user=phone"/></remote></dialog>`
	talkingText = `<dialog id="102" direction="initiator"><state>confirmed</state></dialog>`
	holdingText = `<dialog id="102" direction="recipient"><state>confirmed</state><local><target uri="sip:102@pbx.example;user=phone">` +
		`<param pname="+sip.rendering" pvalue="no"/></target></local></dialog>`
)

func document(party activity.Party, v notifier.View, dialogs ...activity.Dialog) string {
	p := Package{Board: activity.NewBoard(store.Place{}, clockwork.NewFakeClock())}
	for i, d := range dialogs {
		d.Party, d.Call, d.Since = party, store.NewCallID(), time.Unix(int64(i), 0)
		p.Board.Set(d)
	}
	return string(p.Document(notifier.Resource(party), v))
}

func TestDocumentShowsTheMostUrgentCall(t *testing.T) {
	later := ringing
	later.SIPCallID = "later"
	for want, dialogs := range map[string][]activity.Dialog{
		`<dialog id="102"><state>terminated</state></dialog>`:                  nil,
		`<dialog id="102" direction="initiator"><state>early</state></dialog>`: {calling},
		holdingText: {calling, holding},
		talkingText: {holding, talking, calling},
		ringingText: {talking, ringing, later},
	} {
		want = `<?xml version="1.0" encoding="UTF-8"?><dialog-info xmlns="urn:ietf:params:xml:ns:dialog-info" version="7" state="full" ` +
			`entity="sip:102@pbx.example;user=phone">` + want + `</dialog-info>`
		if got := strings.ReplaceAll(document(bob, view, dialogs...), "\n", ""); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func TestSlotShowsWhoIsParked(t *testing.T) {
	parked := ringing
	parked.Answered = true
	got := document(activity.Party{Customer: "acme", Name: activity.Slot("1")}, view, parked)
	if !strings.Contains(got, "<state>confirmed</state>") || !strings.Contains(got, `display="Eve"`) ||
		!strings.Contains(got, `call-id="abc"`) {
		t.Error(got)
	}
}

func TestTextStaysText(t *testing.T) {
	const text = `"><state>confirmed</state>&'`
	d := ringing
	d.SIPCallID, d.Remote, d.RemoteName = text, "a@b <c>", text+"\x00"
	var got struct {
		Dialog struct {
			CallID   string   `xml:"call-id,attr"`
			States   []string `xml:"state"`
			Identity struct {
				Display string `xml:"display,attr"`
				URI     string `xml:",chardata"`
			} `xml:"remote>identity"`
		} `xml:"dialog"`
	}
	err := xml.Unmarshal([]byte(document(bob, notifier.View{Entity: "sip:a&b@host"}, d)), &got)
	if d := got.Dialog; err != nil || d.CallID != text || len(d.States) != 1 || d.Identity.Display != text+"\uFFFD" ||
		d.Identity.URI != "sip:a%40b%20%3Cc%3E@host" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestDetailsGiveWayToTheDatagram(t *testing.T) {
	v := view
	details := []string{"Eve", "+4930111", "call-id", "<state>early"}
	for left := range details {
		got := document(bob, v, ringing)
		for i, detail := range details {
			if strings.Contains(got, detail) != (i >= left) || v.Room > 0 && len(got) > v.Room {
				t.Fatalf("with room for %d bytes: %s", v.Room, got)
			}
		}
		v.Room = len(got) - 1
	}
}

// office has bob with the extension 102, and parks with #5.
type office struct{}

func (office) Colleague(_ context.Context, _ store.CustomerID, name string) (store.SIPUser, bool) {
	return store.SIPUser{Username: "bob"}, name == "bob" || name == "102"
}

func (office) Hours(context.Context, store.CustomerID, string) (store.Group, error) {
	return store.Group{}, store.ErrNotFound
}

func (office) Settings(context.Context, store.CustomerID) store.Office {
	return store.Office{Codes: map[store.Feature]string{store.FeaturePark: "#5"}}
}

func TestResolve(t *testing.T) {
	for target, want := range map[string]string{"bob": "bob", "102": "bob", "#53": "slot:3", "*701": "", "#50": "", "*97": "", "slot:3": ""} {
		got, found := Package{Directory: office{}}.Resolve(t.Context(), store.SIPUser{}, "acme", target)
		if got != want || found != (want != "") {
			t.Errorf("%s is %q, %v", target, got, found)
		}
	}
}

func TestLampOfDoNotDisturb(t *testing.T) {
	state, err := officestate.Open(officestate.Config{Clock: clockwork.NewFakeClock()})
	if err != nil {
		t.Fatal(err)
	}
	settings, ann := usersettings.NewForwarding(state), store.SIPUser{ID: "id of ann", Username: "ann"}
	p := Package{Directory: office{}, Forwarding: settings}
	name, _ := p.Resolve(t.Context(), ann, "acme", "*78")
	for on, want := range map[bool]string{true: confirmed, false: terminated} {
		err := settings.SetDoNotDisturb("acme", ann, on)
		if got := string(p.Document(notifier.Resource{Customer: "acme", Name: name}, view)); err != nil || !strings.Contains(got, want) {
			t.Errorf("%v: %s, %v", on, got, err)
		}
	}
}
