package pbx

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// maxDiversions of a forwarded call are searched for a number of the PBX.
const maxDiversions = 5

// hasNumber matches a text with more digits than an extension has.
var hasNumber = regexp.MustCompile(`(\pN\PN*){7}`)

// caller is the call.Part of a call from a PBX. It keeps the verdict on the caller ID until the dial plan has shown whether this is an
// emergency call, which is never refused.
type caller struct {
	call.NopPart
	user      store.OwnedUser
	own       string // the number of its own that it presents, if any
	foreign   string // any other number that it names
	forwarded bool
	err       error // of a query
}

// Calls reports whether a new call comes from a PBX.
func Calls(c *call.Call) bool {
	_, found := call.Find[*caller](c)
	return found
}

// Presented returns the digits of the number of its own that a PBX has named in a new call, or "".
func Presented(c *call.Call) string {
	if p, found := call.Find[*caller](c); found {
		return p.own
	}
	return ""
}

// Identify sets the caller ID of a call that is known to come from a PBX. It is always one of the PBX's own.
func (s *Service) Identify(ctx context.Context, c *call.Call, in *signaling.Invite, user store.SIPUser) {
	_, customer := s.Directory.User(ctx, user.Username)
	u := store.OwnedUser{SIPUser: user, CustomerID: customer}
	main := sync.OnceValue(func() string { return s.MainNumber(ctx, u) }) // it may scan all numbers
	var p *caller
	store.Confirm(ctx, func(ctx context.Context) (refused bool) {
		p = s.screen(ctx, in, u, main)
		return p.foreign != "" && !p.forwarded && !store.IsUrgent(ctx)
	})
	c.Attach(p)
	c.Party.Trusted, c.Party.Outside, c.Party.Name, c.Row.From = false, p.own, user.Name, user.LocalName()
	if p.own == "" {
		c.Party.Outside = main()
	}
	if c.Party.Outside != "" {
		c.Row.From = "+" + c.Party.Outside
	}
	// A callee would take a number in the display name for the caller ID.
	if name := call.Readable(in.From().Display); name != "" && p.foreign == "" && !hasNumber.MatchString(name) {
		c.Party.Name = name
	}
}

// screen sorts the numbers that an INVITE names. Some PBXs put the main number into From and the extension's number into
// P-Asserted-Identity, and others do the opposite. So the main number yields to any other.
func (s *Service) screen(ctx context.Context, in *signaling.Invite, u store.OwnedUser, main func() string) *caller {
	diversions := in.Diversions()
	p := &caller{user: u, forwarded: len(diversions) > 0}
	isOwn := func(text string) bool {
		own, err := s.OwnNumber(ctx, u, text)
		if own != "" && (p.own == "" || own != p.own && p.own == main()) {
			p.own = own
		}
		p.err = cmp.Or(p.err, err)
		return own != ""
	}
	for _, party := range in.Identities() {
		n := s.Node.Country.Read(party.User)
		if len(n.Dialled()) > store.MaxExtension && !isOwn(party.User) && party.User != u.LocalName() {
			p.foreign = cmp.Or(p.foreign, call.Readable(n.String()))
		}
	}
	for _, d := range diversions[:min(len(diversions), maxDiversions)] {
		if !d.Private && isOwn(d.User) {
			break
		}
	}
	return p
}

// Admit decides about a call from a PBX once it has its target. It admits any other call.
func (s *Service) Admit(ctx context.Context, c *call.Call) *call.Rejection {
	p, found := call.Find[*caller](c)
	if !found {
		return nil
	}
	switch {
	case c.Party.Emergency != nil:
	case p.err != nil:
		return c.StoreFailed(Step, p.err)
	case p.foreign != "" && !p.forwarded:
		const why = "the caller ID %.32s is not a number of this PBX; present one of its own, or add Diversion to a forwarded call"
		return p.refuse(c, 403, store.CauseRefused, fmt.Sprintf(why, p.foreign))
	case c.Target.Feature.Feature != "": // one extension could forward the calls of all
		return p.refuse(c, 403, store.CauseRefused, "a PBX cannot dial feature codes")
	case s.TakeChannel(ctx, c, p.user.SIPUser) != nil:
		return p.refuse(c, 486, store.CauseLimit, NoChannel(p.user.PBX))
	}
	c.Step(Step, call.OK, p.describe())
	return nil
}

// NoChannel explains a refusal by TakeChannel.
func NoChannel(p store.PBX) string {
	return fmt.Sprintf("all channels of the PBX are in use (%d)", p.Channels)
}

// refuse gives the call's trace to the PBX's customer, whoever was called.
func (p *caller) refuse(c *call.Call, status int, cause store.ReleaseCause, why string) *call.Rejection {
	c.Row.From, c.Row.CustomerID = p.user.LocalName(), p.user.CustomerID
	return (&call.Rejection{Status: status, Cause: cause, Step: Step, Detail: why}).WithWarning(why)
}

// describe names no number, because that may be withheld from the trace's reader.
func (p *caller) describe() string {
	switch {
	case p.foreign != "":
		return "one of its own numbers replaces a foreign caller ID"
	case p.own == "":
		return "it names no number, so its main number is presented"
	}
	return "it presents one of its own numbers"
}
