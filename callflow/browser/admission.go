package browser

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/callflow/browser/chatfiles"
	"github.com/conclave-voice/conclave/callflow/browser/turn"
	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/concurrency"
	"github.com/conclave-voice/conclave/callflow/custody"
	"github.com/conclave-voice/conclave/callflow/dialplan"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/callflow/focus"
	"github.com/conclave-voice/conclave/callflow/ivr/accesscode"
	"github.com/conclave-voice/conclave/callflow/member"
	"github.com/conclave-voice/conclave/callflow/outbound"
	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/media/video/webrtc"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// Header fields of the page's INVITE.
const (
	linkHeader    = "Conclave-Link"
	codeHeader    = "Conclave-Code"
	secretHeader  = "Conclave-Seat"    // by which the page is recognized when it reconnects
	callHeader    = "Conclave-Call"    // to which it reconnects
	browserHeader = "Conclave-Browser" // by which a ban recognizes it
)

const (
	minSecretLength = 20
	maxCodeLength   = 64 // longer than any access code
	maxNameLength   = 50
)

// Config is what a Service depends on.
type Config struct {
	Codes     accesscode.Checker
	Directory directory.Directory
	// LinkKeys verify call links and the links to rooms.
	LinkKeys weblink.Keys
	// TURN are the servers for browsers that cannot send UDP, or nil.
	TURN  *turn.Servers
	Focus *focus.Service
	// StandbySockets are the URLs at which a page reconnects if this site is lost.
	StandbySockets []string
	// SignalsSupported reports whether all running nodes pass signals on. It is nil outside a cluster.
	SignalsSupported func() bool
	// Video returns the server for video, or nil while there is none. It may be nil.
	Video func() *webrtc.Server
	// Calls takes over a call whose page reconnects at this node.
	Calls    custody.Calls
	Dialer   *outbound.Dialer
	Limits   *concurrency.Counter
	Captions *captions.Service
	Files    *chatfiles.Service
}

// Service serves the browsers of a node.
type Service struct {
	node     *call.Node
	config   Config
	meetings meetings

	commandRate, chatRate *quota.RateLimiter[store.CallID]
	reactionRate          reactionLimiter
}

// New returns the service of a node.
func New(node *call.Node, c Config) *Service {
	return &Service{
		node: node, config: c,
		commandRate:  quota.NewRateLimiter[store.CallID](commandInterval, commandBurst),
		chatRate:     quota.NewRateLimiter[store.CallID](chatInterval, chatBurst),
		reactionRate: newReactionLimiter(),
	}
}

// IsPage reports whether an INVITE comes from the join page.
func IsPage(in *signaling.Invite) bool { return secretHash(in) != "" }

func secretHash(in *signaling.Invite) string {
	secret := header(in, secretHeader)
	if len(secret) < minSecretLength || !in.Flow().WebSocket() {
		return ""
	}
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

func header(in *signaling.Invite, name string) string { return cmp.Or(in.Header(name)...) }

// Admit checks the link or the access code in a page's INVITE, and sets the call's number and role.
func (s *Service) Admit(ctx context.Context, c *call.Call, in *signaling.Invite) *call.Rejection {
	room, err := store.Room{}, store.ErrNotFound
	if id := in.RequestURI().User; uuid.Validate(id) == nil {
		room, err = s.config.Codes.Catalogue.Room(ctx, store.Scope{}, store.RoomID(strings.ToLower(id)))
	}
	if errors.Is(err, store.ErrNotFound) {
		return refusal(404, refusedNoRoom, "room", "there is none with this id", "There is no such room. Ask for a new link.")
	} else if err != nil {
		return c.StoreFailed("room", err)
	}
	target := dialplan.RoomTarget(room)
	c.Target, c.Row.To = target.Handler, target.Name
	name := in.From().Display
	token := header(in, linkHeader)
	var grant weblink.Join
	switch {
	case token == "":
		if rejection := s.checkCode(c, room, header(in, codeHeader), refusedWrongCode, wrongCode); rejection != nil {
			return rejection
		}
	case weblink.IsCode(token):
		if rejection := s.checkCode(c, room, token, refusedLinkInvalid, wrongCodeInLink); rejection != nil {
			return rejection
		}
	default:
		grant, err = s.config.LinkKeys.Admit(room, token, c.Now(), s.config.Focus.RunsLate)
		if errors.Is(err, weblink.ErrExpired) {
			return refusal(403, refusedLinkExpired, "link", err.Error(), "This link has expired. Ask for a new one.")
		} else if err != nil {
			return refusal(403, refusedLinkInvalid, "link", err.Error(), "This link is incomplete, or has been revoked. Ask for a new one.")
		}
		c.Party.Role, name = grant.Role(room), cmp.Or(grant.Name, name)
		c.Step("link", call.OK, string(c.Party.Role)+" of "+room.Name)
	}
	c.Row.CustomerID, c.Row.From, c.Row.Withheld = room.CustomerID, displayName(name), false
	s.attach(c, Identity{Seat: secretHash(in), Role: c.Party.Role})
	member.Of(c).Options.Fingerprint = fingerprintOf(header(in, browserHeader), grant)
	return nil
}

const (
	wrongCode       = "The access code is wrong. After several wrong ones you have to wait some minutes."
	wrongCodeInLink = "This link is incomplete, or has been revoked. Ask for a new one. After several tries you have to wait."
)

func (s *Service) checkCode(c *call.Call, room store.Room, code string, why refusalCode, ifWrong string) *call.Rejection {
	s.config.Codes.Throttle(c, room.CodeSpace)
	if len(code) > maxCodeLength || strings.Trim(code, "0123456789") != "" {
		code = accesscode.Invalid
	}
	match, found, err := s.config.Codes.Find(c, room.CodeSpace, code, room.ID)
	if err != nil {
		return c.StoreFailed("code", err)
	}
	if !found {
		return refusal(403, why, "room", "not its access code", ifWrong)
	}
	c.Party.Role = match.Role
	return nil
}

// displayName adds a suffix because anybody can type any name, and none may pass for a telephone number.
func displayName(typed string) string {
	name := []rune(call.Readable(strings.TrimSpace(typed)))
	return cmp.Or(string(name[:min(len(name), maxNameLength)]), "Guest") + store.BrowserMark
}
