package browser

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/conference"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/internal/fault"
)

const (
	maxChatLength = 2000 // characters
	// A page may send chatBurst messages at once, and then one in each chatInterval.
	chatBurst    = 5
	chatInterval = time.Second
	// maxChatPerUpdate is in bytes of text. It is enough to keep up with a conference at its limit.
	maxChatPerUpdate = 8 << 10
)

var (
	errTooLong = fmt.Errorf("a chat message may have at most %d characters", maxChatLength)
	errMoved   = errors.New("the message was written for another room")
)

// chatting is the part of self about the chat.
type chatting struct {
	CanChat     bool  `json:"canChat,omitempty"`
	MaxFileSize int64 `json:"maxFileSize,omitempty"` // 0: files cannot be shared
}

func (p *page) postChat(r request) error {
	c := p.call
	st := member.Of(c).Latest() // it is for the room in which it was written, wherever the author is when it arrives
	switch {
	case strings.TrimSpace(r.Text) == "":
		return errInvalid
	case utf8.RuneCountInString(r.Text) > maxChatLength:
		return errTooLong
	case r.Key != "" && (r.Room != int(st.Group) || r.On != st.Broadcasts): // the page may have held it for a while
		return errMoved
	case !p.service.chatRate.Allow(c.Row.ID, c.Now()):
		return errRateLimited
	}
	message := textlog.Message{ID: p.messageID(r.Key), Text: r.Text, At: c.Now().UTC(), Group: int64(st.GroupID()), Broadcast: st.Broadcasts}
	if r.File != "" {
		if err := p.attachFile(&message, r.File); err != nil {
			return err
		}
	}
	return p.enqueue(conference.Command{Verb: conference.Chat, Messages: []textlog.Message{message}}, func(err error) {
		p.finish(r, err)
		if id := member.Of(c).Participant(); err == nil && id != "" {
			message.From, message.Name = id, c.PublicName()
			p.meeting.chat.Merge(message) // the focus may fail before any node has fetched it
		}
	})
}

// messageID is the same at every node, so that the focus drops a message that is repeated after a failover. It includes the
// seat, so that no page can choose the id of another's message.
func (p *page) messageID(key string) string {
	if key == "" {
		return rand.Text()
	}
	sum := sha256.Sum256([]byte(p.identity.Seat + key))
	return hex.EncodeToString(sum[:16])
}

// restoreChat carries this node's copy of the chat into the conference that the page has moved to.
func (p *page) restoreChat(from *meeting) {
	messages := from.chat.After(0, textlog.MaxBytes).Messages
	if len(messages) == 0 || from.restored.Swap(true) { // one page does it for the node
		return
	}
	p.meeting.chat.Merge(messages...)
	report := func(err error) {
		if err != nil {
			p.call.Log().Info("restoring the chat at the new focus failed", "error", err)
		}
	}
	report(p.enqueue(conference.Command{Verb: conference.RestoreChat, Messages: messages}, report))
}

// trackWaiting notes when the participant was let in. It never reads what was written before.
func (p *page) trackWaiting(st roster.ParticipantState) {
	if member.Waits(st) {
		p.chatSince = time.Time{}
	} else if p.chatSince.IsZero() {
		p.chatSince = p.call.Now()
	}
}

// readChat returns the next messages for a participant who was let in at a time, which is zero while it waits, and is in a room.
func readChat(log *textlog.Log, after textlog.Cursor, since time.Time, sees roster.Visibility, room roster.GroupID) textlog.Batch {
	if since.IsZero() || sees == roster.SeesNobody {
		return textlog.Batch{Next: after}
	}
	b := log.After(after, maxChatPerUpdate)
	b.Messages = slices.DeleteFunc(b.Messages, func(m textlog.Message) bool {
		return m.At.Before(since) || m.Group != int64(room) && !m.Broadcast
	})
	for i, m := range b.Messages {
		if !fault.Planted(fault.GuestAddressShown) {
			b.Messages[i].Guest = textlog.Guest{}
		}
		if sees == roster.SeesMasked {
			b.Messages[i].Name = roster.MaskNumbers(m.Name)
		}
	}
	return b
}
