package emergency

import (
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/dialplan/routing"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxOfUser bounds what a stolen password can do to an emergency service from one node.
	maxOfUser = 10
	// maxOfPBX is the same for a PBX, which has a whole building behind it.
	maxOfPBX = 100
	// Beyond maxOfCustomer at a node, a customer's calls meet the node's limits like any others.
	maxOfCustomer = 100
	// The rate at which the INVITEs of a registered phone, or of any other address, go first.
	earlyInterval, earlyBurst = 200 * time.Millisecond, 50
	// The rate at which passwords are checked despite a lockout. A proxy's flow is not that of one phone.
	lockoutInterval, lockoutBurst = time.Minute, 10
	// maxWithCode is the length of an emergency number with its prefixes, after a feature code such as *67.
	maxWithCode = 16
)

// share is that of a user or a customer. Callbacks have their own, so that outside callers cannot use up that of emergency calls.
type share struct {
	owner    string
	callback bool
}

// HasRoutes reports from memory whether the operator offers emergency calls.
func (s *Service) HasRoutes() bool { return len(s.node.Carriers.EmergencyRoutes()) > 0 }

func (s *Service) isRouted(digits string) bool {
	short := routing.Short{Kind: store.RouteEmergency, Digits: digits, Nodes: s.node.Country.Region()}
	return slices.ContainsFunc(s.node.Carriers.EmergencyRoutes(), short.Matches)
}

// MayBeUrgent reports from memory whether a call to a number may be an emergency call or a callback.
func (s *Service) MayBeUrgent(called telephone.Number) bool {
	if !s.HasRoutes() {
		return false
	}
	return s.endsInEmergency(called.Dialled()) || telephone.IsEmergencyURN(called.Key()) || s.expected(called) != ""
}

// endsInEmergency reports whether the dial plan may find an emergency number in digits, in whichever country the phone is.
func (s *Service) endsInEmergency(dialled string) bool {
	dialled = strings.TrimSuffix(dialled, "#")
	afterCode := len(dialled) <= maxWithCode && strings.ContainsAny(dialled, "*#")
	if !afterCode && !telephone.MayBeEmergency(dialled) {
		return false
	}
	for end := dialled; len(end) > 1; end = end[1:] {
		bare := afterCode || end == dialled
		if s.isRouted(end) || telephone.IsUniversalEmergency(end) || bare && telephone.IsVisitorsEmergency(end) {
			return true
		}
	}
	return false
}

// expected returns the form in which a number awaits a callback, or "".
func (s *Service) expected(called telephone.Number) string {
	for form := range called.Forms() {
		if s.Desk != nil && s.Desk.Expects(form) {
			return form
		}
	}
	return ""
}

// MayBeCallback reports whether an admitted call may come from an emergency service. That includes those which AdmitCallback leaves to
// the number's usual target, and those which a trusted network marks (RFC 7090).
func (s *Service) MayBeCallback(c *call.Call, in *signaling.Invite) bool {
	marked := slices.ContainsFunc(in.Header("Priority"), func(v string) bool { return strings.EqualFold(v, "psap-callback") })
	return c.Party.Emergency != nil || marked && c.Party.Asserted || s.expected(s.node.Called(in)) != ""
}

// GoesFirst reports whether an INVITE is to be admitted before overload control sees it.
func (s *Service) GoesFirst(in *signaling.Invite) bool {
	if !s.HasRoutes() || in.Flow().Internal() || !s.MayBeUrgent(s.node.Called(in)) {
		return false
	}
	sender := in.Source().Addr().String()
	if s.IsRegistered(in) {
		sender += " " + s.config.Caller(in.Origin)
	}
	return s.early.Allow(sender, s.node.Clock.Now())
}

// IsRegistered reports whether an INVITE has come by the flow of a phone of the user in its From.
func (s *Service) IsRegistered(in *signaling.Invite) bool {
	return s.config.Registrar.IsPhoneOf(s.config.Caller(in.Origin), in.Flow())
}

// PassesLockout reports whether the password of a user who is locked out counts for an INVITE that goes first.
func (s *Service) PassesLockout(user string, in *signaling.Invite) bool {
	return s.config.Registrar.IsPhoneOf(user, in.Flow()) && s.lockouts.Allow(user, s.node.Clock.Now())
}

// HasPriority reports whether an admitted call passes the node's limits.
func HasPriority(c *call.Call) bool {
	p, found := call.Find[*part](c)
	return found && p.priority
}
