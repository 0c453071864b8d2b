package chatfiles

import (
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/conclave-voice/conclave/conference/textlog"
	"github.com/conclave-voice/conclave/store"
)

// ticketLifetime is shorter than keepUnwanted, so that the file of a valid receipt exists.
const ticketLifetime = time.Minute

// Purpose is what a ticket is good for.
type Purpose string

// The purposes.
const (
	Upload   Purpose = "upload"
	Receipt  Purpose = "receipt" // of an upload, for posting it
	Download Purpose = "download"
)

// File describes a shared file.
type File struct {
	ID         string             `json:"id,omitempty"` // that of its message; empty before the upload
	Name       string             `json:"name"`
	Size       int64              `json:"size"`
	Customer   store.CustomerID   `json:"customer"`
	Conference store.ConferenceID `json:"conference"`

	// These decide whose share of the space the file takes. Nodes of 0.2.0 leave them out.
	Room  store.RoomID        `json:"room,omitempty"`
	From  store.ParticipantID `json:"from,omitempty"`
	Guest textlog.Guest       `json:"guest,omitzero"`
	At    time.Time           `json:"at,omitzero"`
}

// message returns the fields that textlog.Fits reads.
func (f File) message() textlog.Message {
	return textlog.Message{From: f.From, At: f.At, FileSize: f.Size, Guest: f.Guest}
}

// sharesSpaceWith goes by the room too, because copies outlast their conference, and a guest can open one conference after another.
func (f File) sharesSpaceWith(other File) bool {
	return f.Conference == other.Conference || f.Room != "" && f.Room == other.Room
}

// Ticket lets a participant do one thing with a file. Its JSON is a format between nodes.
type Ticket struct {
	File
	Call        store.CallID        `json:"call"`
	Participant store.ParticipantID `json:"participant"`
	Focus       store.Place         `json:"focus"`
}

type claims struct {
	jwt.RegisteredClaims
	Ticket Ticket `json:"ticket"`
}

func (p Purpose) key(secret []byte) []byte {
	mac := hmac.New(sha256.New, secret)
	fmt.Fprintf(mac, "chat file\n%s", p)
	return mac.Sum(nil)
}

// Sign returns a token that every node accepts.
func (s *Service) Sign(p Purpose, t Ticket) (string, error) {
	c := claims{jwt.RegisteredClaims{ExpiresAt: jwt.NewNumericDate(s.config.Clock.Now().Add(ticketLifetime))}, t}
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, c).SignedString(p.key(s.config.Keys()[0]))
	if err != nil {
		return "", fmt.Errorf("sign the ticket of a file: %w", err)
	}
	return token, nil
}

// Verify reads a token.
func (s *Service) Verify(p Purpose, token string) (Ticket, error) {
	if s.off() {
		return Ticket{}, ErrOff
	}
	var c claims
	if s.config.Keys.Parse(token, &c, s.config.Clock.Now(), p.key) != nil {
		return Ticket{}, ErrTicket
	}
	return c.Ticket, nil
}
