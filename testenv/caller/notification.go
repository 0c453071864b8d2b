package caller

import (
	"encoding/xml"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"
)

// The event packages whose documents a [Subscription] reads.
const (
	DialogEvent  = "dialog"          // RFC 4235
	MessageEvent = "message-summary" // RFC 3842
)

var contentTypes = map[string]string{DialogEvent: "application/dialog-info+xml", MessageEvent: "application/simple-message-summary"}

// Lamp is the state of a busy lamp or a message lamp.
type Lamp string

const (
	Dark     Lamp = "dark"
	Blinking Lamp = "blinking" // a call is being set up, and none is established
	Lit      Lamp = "lit"      // a call is established, or a new message waits
)

// Notification is a NOTIFY as the phone has received it.
type Notification struct {
	At     time.Time
	From   netip.AddrPort
	CSeq   uint32
	State  string // the header Subscription-State
	Body   string
	Status int // of the phone's response

	Lamp     Lamp   // empty without a document, and for other event packages
	Version  uint32 // of a dialog document
	New, Old int    // voice messages
}

func (n Notification) String() string {
	return fmt.Sprintf("%s  %s from %v: CSeq %d, version %d, messages %d/%d, %s, response %d",
		n.At.UTC().Format("15:04:05.000"), n.Lamp, n.From, n.CSeq, n.Version, n.New, n.Old, n.State, n.Status)
}

func (n *Notification) read(event string) error {
	switch {
	case n.Body == "":
		return nil
	case event == DialogEvent:
		return n.readDialogs()
	case event == MessageEvent:
		return n.readSummary()
	}
	return nil
}

func (n *Notification) readDialogs() error {
	var document struct {
		XMLName xml.Name `xml:"urn:ietf:params:xml:ns:dialog-info dialog-info"`
		Version uint32   `xml:"version,attr"`
		State   string   `xml:"state,attr"`
		Dialogs []string `xml:"dialog>state"`
	}
	if err := xml.Unmarshal([]byte(n.Body), &document); err != nil {
		return err
	}
	if document.State != "full" {
		return errors.New("partial state is not supported")
	}
	n.Version, n.Lamp = document.Version, Dark
	for _, state := range document.Dialogs {
		switch state = strings.TrimSpace(state); {
		case state == "confirmed":
			n.Lamp = Lit
		case state != "terminated" && n.Lamp == Dark:
			n.Lamp = Blinking
		}
	}
	return nil
}

func (n *Notification) readSummary() error {
	for line := range strings.Lines(strings.ToLower(n.Body)) {
		name, value, _ := strings.Cut(line, ":")
		switch value = strings.TrimSpace(value); name {
		case "messages-waiting":
			n.Lamp = map[string]Lamp{"yes": Lit, "no": Dark}[value]
		case "voice-message":
			if _, err := fmt.Sscanf(value, "%d/%d", &n.New, &n.Old); err != nil {
				return err
			}
		}
	}
	if n.Lamp == "" {
		return errors.New("the summary does not say whether messages wait")
	}
	return nil
}
