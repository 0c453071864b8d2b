package callflow

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/callflow/joinlink"
	"github.com/conclave-voice/conclave/callflow/signaling"
	"github.com/conclave-voice/conclave/store"
)

// The page of package api/join calls a room by its id. A link or an access code in the INVITE stands in for a password, and for the
// dialogue. From then on it is a call as any other, but that the page is told who is in (scene.go), and comes back by itself
// (comeback.go).

// Header fields of such an INVITE.
const (
	linkHeader = "Conclave-Link"
	codeHeader = "Conclave-Code"
	seatHeader = "Conclave-Seat" // a secret of the page, by which it is known again
	callHeader = "Conclave-Call" // that it comes back to
)

// browser is what a call has that comes from the page.
type browser struct {
	keptBrowser
	shown
	back chan comeback
}

// keptBrowser is what another node needs of it.
type keptBrowser struct {
	Seat string // a hash of the secret
	Role store.Role
}

func newBrowser(k keptBrowser) *browser {
	return &browser{keptBrowser: k, back: make(chan comeback, 1)}
}

// minSecret is how long the page's secret is at least.
const minSecret = 20

// seatOf is the hash of the secret in an INVITE; empty: it is not from the page.
func seatOf(in *signaling.Invite) string {
	secret := headerOf(in, seatHeader)
	if len(secret) < minSecret || !in.Flow().WebSocket() {
		return ""
	}
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

func headerOf(in *signaling.Invite, name string) string { return cmp.Or(in.Header(name)...) }

// admitBrowser lets somebody in who has a link or a code for the room. The page shows the words of a refusal.
func (c *call) admitBrowser(ctx context.Context, in *signaling.Invite) (number store.AccessNumber, admitted bool) {
	no := func(status int, step, detail, words string) {
		c.refuse(in, refusal{status: status, cause: store.CauseRefused, step: step, detail: detail, headers: []signaling.Header{signaling.Warning(signaling.WarnOther, words)}})
	}
	room, err := store.Room{}, store.ErrNotFound
	if id := in.RequestURI().User; uuid.Validate(id) == nil {
		room, err = c.engine.config.Catalogue.Room(ctx, store.Scope{}, store.RoomID(strings.ToLower(id)))
	}
	if errors.Is(err, store.ErrNotFound) {
		no(404, "room", "there is none with this id", "There is no such room. Ask for a new link.")
		return number, false
	} else if err != nil {
		c.broken(in, "room", err)
		return number, false
	}
	c.number, c.guesser = c.numberOf(room), c.countedAs(in.Source().Addr(), "", false)
	name := in.From().Display
	if token := headerOf(in, linkHeader); token != "" {
		link, err := c.engine.config.Keys.Verify(room, token, c.now())
		if err != nil {
			no(403, "link", err.Error(), map[bool]string{true: "This link has expired.", false: "This link is not complete, or has been taken back."}[errors.Is(err, joinlink.ErrExpired)]+" Ask for a new one.")
			return number, false
		}
		c.browser.Role, name = link.Role(room), cmp.Or(link.Name, name)
		c.step("link", ok, string(c.browser.Role)+" of "+room.Name)
	} else if c.browser.Role, err = c.roleByCode(room, headerOf(in, codeHeader)); err != nil {
		c.broken(in, "code", err)
		return number, false
	} else if c.browser.Role == "" {
		no(403, "room", "not its access code", "The access code is wrong. After several wrong ones you have to wait some minutes.")
		return number, false
	}
	c.row.CustomerID, c.row.From, c.row.Withheld = room.CustomerID, browserName(name), false
	return c.number, true
}

// roleByCode is the role that a code gives in a room; empty: none.
func (c *call) roleByCode(room store.Room, code string) (store.Role, error) {
	who := c.guesser.At(room.CodeSpace)
	if c.engine.config.Guard.Strained(who) {
		c.pause(strainedPause)
	}
	if len(code) > maxCode || strings.Trim(code, "0123456789") != "" {
		code = noCode
	}
	match, found, err := c.find(who, code, room.ID)
	if !found {
		return "", err
	}
	c.step("code", ok, string(match.Role)+" of "+room.Name)
	return match.Role, nil
}

// maxCode is longer than any.
const maxCode = 64

// browserName is what others know such a caller by. Anybody can type any name, so none is taken for a telephone's number.
func browserName(typed string) string {
	name := []rune(readable(strings.TrimSpace(typed)))
	return cmp.Or(string(name[:min(len(name), maxBrowserName)]), "Guest") + " (browser)"
}

const maxBrowserName = 50
