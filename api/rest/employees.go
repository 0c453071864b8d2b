package rest

import (
	"context"
	"slices"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/store"
)

// A member or a receptionist may use only the operations that are listed here, and those of its SIP user.
var (
	signInOperations = []string{
		"get-session", "sign-out", "list-sessions", "end-session", "change-password", "make-authenticator", "set-authenticator",
		"connect-identity", "disconnect-identity",
	}
	// OwnerOperations run in a store.OwnerScope.
	OwnerOperations = []string{
		"list-rooms", "add-room", "get-room", "edit-room", "remove-room",
		"get-invitation", "send-invitation", "make-join-link", "call-into-room",
		"list-conferences", "get-conference", "list-conference-events", "control-conference", "end-conference",
		"open-breakout-rooms", "close-breakout-rooms", "start-recording", "stop-recording", "start-captions", "stop-captions",
		"list-participants", "get-participant", "control-participant", "eject-participant", "unban-participant",
		"list-recordings", "get-recording", "download-recording", "remove-recording", "list-recorded-videos", "download-recorded-video",
		"get-film", "make-film", "download-film", "download-film-captions",
		"make-recording-link", "list-recording-links", "revoke-recording-link",
		"get-film", "make-film", "download-film", "download-film-captions",
		"make-recording-link", "list-recording-links", "revoke-recording-link",
		"list-transcripts", "get-transcript", "list-transcript-lines", "download-transcript", "remove-transcript",
	}
	// StaffOperations are for SIP users too, and run in the customer's scope.
	StaffOperations = []string{"list-contacts"}
	// SwitchboardOperations are for receptionists, and run in the customer's scope. Package rights decides each use.
	SwitchboardOperations = []string{
		"open-socket", "read-events", "list-live-calls", "list-presence", "get-sip-user", "list-groups", "get-group-status", "put-agent-login",
		"make-call", "answer-call", "end-call", "hold-call", "mute-call", "park-call", "transfer-call", "deflect-call",
		"record-phone-call", "list-call-log",
	}
)

const (
	AlsoOwners        = "A member or a receptionist may use it for its own rooms."
	AlsoReceptionists = "A receptionist may use it."
)

func (e Endpoint) allowsEmployee(role store.TokenRole) bool {
	return slices.Contains(signInOperations, e.ID) || slices.Contains(OwnerOperations, e.ID) || e.allowsUsers() ||
		role == store.TokenReceptionist && slices.Contains(SwitchboardOperations, e.ID)
}

// needsOwnPhone reports whether a person may use an operation only as its SIP user, as a reader does to change its own forwarding.
func (e Endpoint) needsOwnPhone(who auth.Caller) bool {
	return who.HasPhone() && e.allowsUsers() && (!e.Allows(who.Role) || e.ID == "get-phone-credentials")
}

// actingCaller returns a caller with the role and the scope in which it uses an operation that it is allowed.
func actingCaller(ctx context.Context, service *auth.Service, e Endpoint, who auth.Caller) (auth.Caller, error) {
	switch {
	case slices.Contains(StaffOperations, e.ID) && (who.Role.IsEmployee() || who.Role == auth.RoleUser):
		who.Scope.AccountID = ""
		return who, nil
	case !who.Role.IsEmployee() && !e.needsOwnPhone(who) || slices.Contains(signInOperations, e.ID):
		return who, nil
	case who.Role == store.TokenReceptionist && slices.Contains(SwitchboardOperations, e.ID):
		return who.AtSwitchboard(), nil
	case e.allowsUsers():
		ctx, cancel := context.WithTimeout(ctx, auth.Timeout)
		defer cancel()
		return service.AsSIPUser(ctx, who)
	}
	return who, nil
}
