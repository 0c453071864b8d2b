package messaging

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/sip/signaling"
)

const (
	// MaxBody is the limit of a message in bytes. It fits into a record of the office state.
	MaxBody = 4096
	// maxEnvelope is the room for the headers of CPIM.
	maxEnvelope = 2048

	textType = "text/plain"
	cpimType = "message/cpim"
)

// noticeTypes are typing notices (RFC 3994) and delivery receipts (RFC 5438). They are forwarded, but not stored.
var noticeTypes = []string{"application/im-iscomposing+xml", "message/imdn+xml"}

// validID matches the ids that are passed on as a Call-ID (RFC 3261 section 25.1), without the characters that JSON escapes.
var validID = regexp.MustCompile(`^[A-Za-z0-9.!%*_+'~():/?{}@-]{1,128}$`)

// content is the part of a message that its sender chooses. Its field names are the stored format.
type content struct {
	Body signaling.Body `json:"Body,omitzero"`
	// ID is the sender's own, or empty. Delivery receipts refer to it, and phones recognize a duplicate by it.
	ID string `json:"ID,omitempty"`
}

func (c content) isNotice() bool { return slices.Contains(noticeTypes, c.Body.Type) }

// contentOf reads a MESSAGE.
func contentOf(r signaling.Request) (content, *signaling.Response) {
	body, refusal := r.Body(MaxBody + maxEnvelope)
	if refusal != nil && refusal.Status != 413 {
		return content{}, refusal
	}
	c := content{Body: body, ID: r.Header("Call-ID")}
	if body.Type == cpimType {
		if err := c.unwrap(); err != nil {
			return content{}, &signaling.Response{Status: 400, Warning: "the CPIM message is malformed"}
		}
	}
	switch {
	case refusal != nil || len(c.Body.Data) > MaxBody:
		return content{}, &signaling.Response{Status: 413, Warning: fmt.Sprintf("a message has at most %d bytes", MaxBody)}
	case c.Body.Type != textType && !c.isNotice():
		accept := strings.Join(append([]string{textType, cpimType}, noticeTypes...), ", ")
		return content{}, &signaling.Response{Status: 415, Headers: []signaling.Header{{Name: "Accept", Value: accept}}}
	case !utf8.Valid(c.Body.Data): // a browser would close its WebSocket
		return content{}, &signaling.Response{Status: 415, Warning: "the text must be in UTF-8"}
	case !validID.MatchString(c.ID):
		c.ID = ""
	}
	return c, nil
}

// unwrap replaces a CPIM message (RFC 3862) by its content. Few phones read CPIM, and those would believe the From in it.
func (c *content) unwrap() error {
	rest := bufio.NewReader(bytes.NewReader(c.Body.Data))
	headers := textproto.NewReader(rest)
	envelope, err := headers.ReadMIMEHeader()
	if err != nil {
		return err
	}
	inner := envelope // some senders omit the empty line between the two
	if envelope.Get("Content-Type") == "" {
		if inner, err = headers.ReadMIMEHeader(); err != nil {
			return err
		}
	}
	if id := envelope.Get("imdn.Message-ID"); id != "" {
		c.ID = id
	}
	data, err := io.ReadAll(rest)
	c.Body = signaling.NewBody(inner.Get("Content-Type"), data)
	return err
}
