package rest

import (
	"net/http"
	"slices"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/store"
)

// userOperations and StaffOperations are all that a signed-in SIP user may use. Those with a path parameter must have {username},
// which checkOwnUser compares.
var userOperations = []string{
	"get-session", "sign-out", "get-forwarding", "edit-forwarding", "list-user-calls", "list-user-call-log",
	"get-phone-setup", "reset-sip-password",
	"get-mailbox", "list-voice-messages", "download-voice-message", "edit-voice-message", "remove-voice-message",
	"list-user-recordings", "get-user-recording", "download-user-recording",
	"put-mailbox-pin", "remove-mailbox-pin", "download-greeting", "add-greeting", "remove-greeting", "get-phone-credentials",
}

// AlsoUsers is appended to the description of each operation that SIP users may call.
const AlsoUsers = "A signed-in SIP user may use it for itself."

func (e Endpoint) allowsUsers() bool {
	return slices.Contains(userOperations, e.ID) || slices.Contains(StaffOperations, e.ID)
}

// checkOwnUser refuses a SIP user's request about another user, whether that exists or not. A namesake in another realm is another user.
func checkOwnUser(ctx huma.Context, who auth.Caller) huma.StatusError {
	if who.Role != auth.RoleUser {
		return nil
	}
	u, isAboutUser := ctx.URL(), ctx.Operation().Tags[0] != "Session" && !slices.Contains(StaffOperations, ctx.Operation().OperationID)
	if isAboutUser && store.QualifiedName(ctx.Param("username"), store.DomainOf(who.SIPUser)) != who.SIPUser || u.Query().Has("realm") {
		return problem.New(http.StatusForbidden, "you are signed in as %s, and have no access to other users", who.SIPUser)
	}
	return nil
}
