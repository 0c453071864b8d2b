package meeting

import (
	"context"
	"crypto/subtle"
	"errors"
	"net/http"
	"net/netip"
	"strings"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/callflow/browser/weblink"
	"github.com/conclave-voice/conclave/callflow/ivr/accesscode"
	"github.com/conclave-voice/conclave/internal/pacing"
	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
)

// pageUser is the user in the From header of the page's INVITE. It is part of the lockout's key.
const pageUser = "browser"

type credentials struct {
	Link string `json:"link"`
	Code string `json:"code"`
}

// refusal is a code that the page translates.
type refusal string

func (r refusal) Error() string { return string(r) }

const (
	errForbidden   refusal = "forbidden"
	errWrongCode   refusal = "wrong-code"
	errLinkInvalid refusal = "link-invalid"
	errLinkExpired refusal = "link-expired"
)

type grant struct {
	room store.Room
	role store.Role
	// temporaryGuest is set for a guest whose link expires, and who must not learn a way in that outlasts it.
	temporaryGuest bool
}

// authorize refuses an unknown room like wrong credentials.
func (h Prejoin) authorize(r *http.Request, given credentials) (grant, error) {
	ctx, id := r.Context(), strings.ToLower(r.PathValue("room"))
	source, _ := netip.ParseAddrPort(r.RemoteAddr) // net/http has set it
	caller := screening.Caller{Source: source, Transport: "ws", Called: h.Country.Read(id)}
	if r.TLS != nil {
		caller.Transport = "wss"
	}
	rules, err := h.Catalogue.ListCallRules(ctx)
	if err != nil {
		return grant{}, err
	}
	if action, _ := screening.Decide(rules, caller); action == store.RuleRefuse {
		return grant{}, errForbidden
	}
	var room store.Room
	if uuid.Validate(id) == nil {
		if room, err = h.Catalogue.Room(ctx, store.Scope{}, store.RoomID(id)); err != nil && !errors.Is(err, store.ErrNotFound) {
			return grant{}, err
		}
	}
	switch {
	case given.Link == "":
		return h.checkCode(ctx, source.Addr(), id, room, given.Code, errWrongCode)
	case weblink.IsCode(given.Link):
		return h.checkCode(ctx, source.Addr(), id, room, given.Link, errLinkInvalid)
	}
	link, err := h.LinkKeys.Admit(room, given.Link, h.Clock.Now(), h.Conferences.RunsLate)
	if errors.Is(err, weblink.ErrExpired) {
		return grant{}, errLinkExpired
	} else if err != nil {
		return grant{}, errLinkInvalid
	}
	return grant{room: room, role: link.Role(room), temporaryGuest: !link.Host}, nil
}

// checkCode counts only wrong codes. Right ones would make up for them, and here they cost a guesser nothing.
// id is the room that was asked for, which may not exist.
func (h Prejoin) checkCode(ctx context.Context, from netip.Addr, id string, room store.Room, code string, ifWrong refusal) (grant, error) {
	guesser := screening.ByNetwork(h.Country.Read(pageUser), from).At(room.CodeSpace)
	if h.Guard.Strained(guesser) {
		if !pacing.Sleep(ctx, h.Clock, accesscode.ThrottleDelay) {
			return grant{}, ctx.Err()
		}
	}
	is := func(want string) bool {
		return want != "" && subtle.ConstantTimeCompare([]byte(code), []byte(want)) == 1
	}
	if (is(room.GuestCode) || is(room.HostCode)) && !h.Guard.Locked(guesser) {
		return grant{room: room, role: weblink.Join{Host: is(room.HostCode)}.Role(room)}, nil
	}
	h.Guard.JudgeCode(guesser, id, code, false).Log(h.Logger, "access codes", "codeSpace", room.CodeSpace, "source", from)
	return grant{}, ifWrong
}
