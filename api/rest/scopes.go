package rest

import (
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/store"
)

// An account token may use only the operations that are listed here, by path or by id, and none that requires an operator.
// Handlers need no check of their own: the store, the call table and the conferences find only what the caller's store.Scope covers.
var (
	accountPaths = []string{
		"/accounts/{account}", "/Accounts/{account}", "/calls/{call}/", "/conferences/{conference}", "/participants/{participant}",
	}
	accountOperations = []string{
		"get-session", "list-accounts", "list-live-calls", "list-conferences", "read-events", "open-socket", "take-calls", "release-calls",
		"list-rooms", "get-room", "call-into-room", "list-recordings", "get-recording", "download-recording",
		"list-recorded-videos", "download-recorded-video", "get-film", "make-film", "download-film", "download-film-captions",
		"list-transcripts", "get-transcript", "list-transcript-lines", "download-transcript",
		"list-ad-hoc-conferences", "list-xdrs", "get-xdr", "export-xdrs", "export-corrections", "get-usage",
	}
	// accountExceptions are below those paths, but change the configuration.
	accountExceptions = []string{"jambonz-add-application", "jambonz-remove-application"}
)

// resellerOperations are the operator's operations that a reseller may use too. Their handlers keep to the caller's scope.
var resellerOperations = []string{
	"add-account", "limit-account", "remove-account", "restore-account", "top-up", "refund", "adjust",
	"block-account", "block-customer", "unblock-customer", "put-sip-user", "list-tokens", "add-token", "edit-token", "remove-token",
}

// Allows reports whether a role may use the operation.
func (e Endpoint) Allows(role store.TokenRole) bool {
	switch {
	case role == auth.RoleUser:
		return e.allowsUsers()
	case role.IsEmployee():
		return e.allowsEmployee(role)
	case !e.Access.Allows(role):
		return role == store.TokenReseller && slices.Contains(resellerOperations, e.ID)
	case role == store.TokenAccount:
		return slices.Contains(accountOperations, e.ID) || !slices.Contains(accountExceptions, e.ID) &&
			slices.ContainsFunc(accountPaths, func(path string) bool { return strings.HasPrefix(e.Path, path) })
	}
	return true
}

// The sentences that tell of exceptions to an operation's access level.
const (
	AlsoResellers = "A reseller token also works, for its customers."
	AlsoAccounts  = "An account token also works, for its account."
)

// requirement says who may use the operation, for the OpenAPI document and for errors.
func (e Endpoint) requirement() string {
	text := e.tokenRequirement()
	if e.allowsUsers() {
		text += " " + AlsoUsers
	}
	if slices.Contains(OwnerOperations, e.ID) {
		text += " " + AlsoOwners
	}
	if slices.Contains(SwitchboardOperations, e.ID) {
		text += " " + AlsoReceptionists
	}
	return text
}

func (e Endpoint) tokenRequirement() string {
	switch {
	case e.Allows(store.TokenAccount):
		return e.Access.Requirement() + " " + AlsoAccounts
	case e.Access == auth.Operator && e.Allows(store.TokenReseller):
		return e.Access.Requirement() + " " + AlsoResellers
	}
	return e.Access.Requirement()
}
