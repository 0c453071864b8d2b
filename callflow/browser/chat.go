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
	"github.com/conclave-voice/conclave/store"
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
	CanChat     bool      `json:"canChat,omitempty"`
	MaxFileSize int64     `json:"maxFileSize,omitempty"` // 0: files cannot be shared
	CanSignal   bool      `json:"canSignal,omitempty"`
	ChatHistory bool      `json:"chatHistory,omitempty"`
	ChatSince   time.Time `json:"chatSince,omitzero"` // earlier messages are history
}

func (p *page) postChat(r request) error {
	if err := checkText(r.Text); err != nil {
		return err
	}
	c, st := p.call, member.Of(p.call).Latest()
	switch {
	case r.ID != "": // a message with a recipient must not go to everybody
		return errInvalid
	case r.Key != "" && (r.Room != int(st.Group) || r.On != st.Broadcasts): // the page may have held it for a while
		return errMoved
	case !p.service.chatRate.Allow(c.Row.ID, c.Now()):
		return errRateLimited
	}
	message := p.newMessage(r)
	message.ForLatecomers = member.Of(c).Room().ChatHistory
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

func checkText(text string) error {
	switch {
	case strings.TrimSpace(text) == "":
		return errInvalid
	case utf8.RuneCountInString(text) > maxChatLength:
		return errTooLong
	}
	return nil
}

// newMessage returns a message for the room in which it is written, wherever the author is when it arrives.
func (p *page) newMessage(r request) textlog.Message {
	st := member.Of(p.call).Latest()
	return textlog.Message{ID: p.messageID(r.Key), Text: r.Text, At: p.call.Now().UTC(), Group: int64(st.GroupID()), Broadcast: st.Broadcasts}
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

// trackWaiting notes when the participant was let in. Of the earlier messages it reads only those for latecomers.
func (p *page) trackWaiting(st roster.ParticipantState) {
	if member.Waits(st) {
		p.chatSince = time.Time{}
	} else if p.chatSince.IsZero() {
		p.chatSince = p.call.Now()
	}
}

// RoomEntry is when a participant entered its breakout room, or returned to the main room.
type RoomEntry struct {
	Room roster.GroupID `json:"Room,omitempty"`
	At   time.Time      `json:"At"`
}

func (p *page) trackRoom(st roster.ParticipantState) {
	if st.GroupID() != p.entered.Room {
		p.entered = RoomEntry{st.GroupID(), p.call.Now()}
	}
}

// reader is what decides which messages a page gets.
type reader struct {
	id      store.ParticipantID
	since   time.Time // when it was let in; zero while it waits
	entered RoomEntry
	history bool // the room shows earlier chat
	sees    roster.Visibility
	room    roster.GroupID
}

func (r reader) admitted() bool { return !r.since.IsZero() && r.sees != roster.SeesNobody }

func (r reader) inRoomOf(m textlog.Message) bool { return m.Group == int64(r.room) || m.Broadcast }

func (r reader) chatting(q *rosterQuery) chatting {
	return chatting{
		CanChat: q.hasChat && r.admitted(), CanSignal: q.hasSignals && r.admitted(), MaxFileSize: q.maxFileSize,
		ChatHistory: r.history, ChatSince: r.since.UTC(),
	}
}

// redact removes what the reader must not learn about the author.
func (r reader) redact(m textlog.Message) textlog.Message {
	if !fault.Planted(fault.GuestAddressShown) {
		m.Guest = textlog.Guest{}
	}
	if r.sees == roster.SeesMasked {
		m.Name = roster.MaskNumbers(m.Name)
	}
	return m
}

// position is how far a page has read in page.meeting.
type position struct {
	chat, signals textlog.Cursor
	room          roster.GroupID // in which it was then
}

// read returns the next messages and signals, and advances the position.
func (r reader) read(m *meeting, at *position, now time.Time) ([]textlog.Message, []textlog.Signal) {
	if r.room != r.entered.Room { // a move has reached only one of the roster and the call
		return nil, nil
	}
	if r.history && r.room != at.room { // it is a latecomer in this room
		at.chat = 0
	}
	chat, signals := r.readChat(&m.chat, at.chat), r.readSignals(&m.signals, at.signals, now)
	*at = position{chat.Next, signals.Next, r.room}
	return chat.Messages, signals.Signals
}

func (r reader) readChat(log *textlog.Log, after textlog.Cursor) textlog.Batch {
	if !r.admitted() {
		return textlog.Batch{Next: after}
	}
	b := log.After(after, maxChatPerUpdate)
	b.Messages = slices.DeleteFunc(b.Messages, func(m textlog.Message) bool {
		earlier := m.At.Before(r.since) || m.At.Before(r.entered.At) && !m.Broadcast
		return !r.inRoomOf(m) || earlier && !(r.history && m.ForLatecomers)
	})
	for i, m := range b.Messages {
		b.Messages[i] = r.redact(m)
	}
	return b
}
