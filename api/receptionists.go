package api

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/events"
	"github.com/conclave-voice/conclave/store"
)

// A receptionist sees and directs its customer's calls, but hears only its own, and runs no applications.

var switchboardEvents = []string{"call", "participant", "queue", "presence"}

// receptionistsEvents checks the event types that a receptionist asks for. None means all that it may read.
func receptionistsEvents(asked []store.EventType) ([]store.EventType, error) {
	allowed, err := events.Types(switchboardEvents)
	if err != nil || len(asked) == 0 {
		return allowed, err
	}
	for _, t := range asked {
		if !slices.Contains(allowed, t) {
			return nil, problem.New(http.StatusForbidden, "a receptionist may not read %s; choose from %s", t, strings.Join(switchboardEvents, ", "))
		}
	}
	return asked, nil
}

// checkReceptionistsCall lets a receptionist add a party to its own call, or connect its own phone to one party at that phone's cost.
func (h *liveCalls) checkReceptionistsCall(ctx context.Context, payer store.AccountID, b v1.NewCall) error {
	who := auth.CallerOf(ctx)
	if who.Role != store.TokenReceptionist {
		return nil
	}
	phone, err := h.auth.AsSIPUser(ctx, who)
	if err != nil {
		return err
	}
	if b.Application != "" || b.URL != "" || b.StatusURL != "" || b.From != "" {
		return problem.New(http.StatusForbidden, "a receptionist cannot choose an application, a URL or a caller ID; leave them out")
	}
	if b.Join == "" {
		if b.To.User != phone.SIPUser || payer != phone.Scope.AccountID || !onlyDials(b.Script) {
			return problem.New(http.StatusForbidden, "you can only dial from your own phone, %s, and with its account", phone.SIPUser)
		}
		return nil
	}
	own, err := h.switchboard.Board().Find(ctx, callinfo.Filter{Scope: who.Scope, Call: store.CallID(b.Join)})
	if err == nil && (own.User != phone.SIPUser || payer != phone.Scope.AccountID && payer != own.Account) {
		return problem.New(http.StatusForbidden, "you can only add people to the calls of your own phone, %s", phone.SIPUser)
	}
	return err
}

// onlyDials reports whether a script is one dial, of one user or number, without options.
func onlyDials(s v1.Script) bool {
	var verbs []struct {
		Verb   string
		Target []struct{ Type, Name, Number string }
	}
	text, _ := json.Marshal(s.Verbs) // it has come as JSON
	strict := json.NewDecoder(strings.NewReader(string(text)))
	strict.DisallowUnknownFields()
	return strict.Decode(&verbs) == nil && len(verbs) == 1 && verbs[0].Verb == "dial" && len(verbs[0].Target) == 1 &&
		slices.Contains([]string{"user", "phone"}, verbs[0].Target[0].Type)
}
