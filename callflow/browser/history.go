package browser

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

// If a failed focus also served all of a conference's pages, only the pages still have the chat. They hand the messages for latecomers
// back to their next node. A signature keeps a page from inventing a message, or from bringing it into another call.

// maxHistoryRequest is in bytes of JSON. The longest message fits.
const maxHistoryRequest = 16 << 10

// signedMessage is a chat message as a page gets it.
type signedMessage struct {
	textlog.Message
	Signature []byte `json:"signature,omitempty"`
}

// historySigner signs and verifies the messages of one call's page.
type historySigner struct {
	keys weblink.Keys
	call store.CallID
}

func (p *page) historySigner() historySigner {
	return historySigner{p.service.config.LinkKeys, p.call.Row.ID}
}

// restorable excludes files, whose contents are lost with the nodes that had the chat.
func restorable(m textlog.Message) bool {
	return m.ForLatecomers && m.FileSize == 0 && m.Guest == textlog.Guest{}
}

// signature is part of the format between nodes.
func (s historySigner) signature(secret []byte, m textlog.Message) []byte {
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "chat history\n%q %q %q %q %q %d %d %t", s.call, m.ID, m.From, m.Name, m.Text, m.At.UnixMicro(), m.Group, m.Broadcast)
	return mac.Sum(nil)
}

func (s historySigner) sign(messages []textlog.Message) []signedMessage {
	signed := make([]signedMessage, len(messages))
	for i, m := range messages {
		signed[i].Message = m
		if restorable(m) {
			signed[i].Signature = s.signature(s.keys()[0], m)
		}
	}
	return signed
}

// verified returns the messages that are as a node has signed them.
func (s historySigner) verified(signed []signedMessage) (messages []textlog.Message) {
	for _, m := range signed {
		matches := func(secret []byte) bool { return hmac.Equal(m.Signature, s.signature(secret, m.Message)) }
		if restorable(m.Message) && slices.ContainsFunc(s.keys(), matches) {
			messages = append(messages, m.Message)
		}
	}
	return messages
}

// restoreHistory takes the page's copies of messages that its node has not repeated.
func (p *page) restoreHistory(r request) error {
	var signed []signedMessage
	if len(r.History) > maxHistoryRequest || json.Unmarshal(r.History, &signed) != nil {
		return errInvalid
	}
	messages := p.historySigner().verified(signed)
	if len(messages) == 0 {
		return errInvalid
	}
	return p.submit(r, conference.Command{Verb: conference.RestoreChat, Messages: messages})
}
