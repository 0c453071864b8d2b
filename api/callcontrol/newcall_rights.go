package callcontrol

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

// authorizeCallRequest asks package rights about a request for a call. joinConference asks about the call that it is to join, and
// the dialer
// about each target.
func (h *liveCalls) authorizeCallRequest(ctx context.Context, o control.CallRequest, b v1.NewCall) error {
	if isScripted(b) {
		if _, err := rights.Decide(rights.Request{Actor: o.Actor, Action: rights.Script, Call: rights.Call{Account: o.Account.ID}}); err != nil {
			return problem.New(http.StatusForbidden, "%s; dial one user or number from your own phone, without a URL or a caller ID", err)
		}
	}
	if b.Join != "" {
		return nil
	}
	return h.authorizeFor(ctx, o, rights.Place, b.To.User)
}

// authorizeFor asks about an order that acts for a SIP user's phone. The name is empty for any other party.
func (h *liveCalls) authorizeFor(ctx context.Context, o control.CallRequest, action rights.Action, phone string) error {
	r := rights.Request{Actor: o.Actor, Action: action, Payer: o.Account.ID, Call: rights.Call{Account: o.Account.ID, Phone: phone}}
	user, err := h.auth.LinkedUser(ctx, o.Account.CustomerID, o.Actor.UserKey)
	if err != nil {
		return err
	} else if user.Username != "" {
		r.Actor.User, r.Call.Phone = &user, store.QualifiedName(phone, user.Domain())
	}
	if _, err := rights.Decide(r); err != nil {
		return problem.New(http.StatusForbidden, "%s", err)
	}
	return nil
}

// isScripted reports whether a request asks for more than a phone could.
func isScripted(b v1.NewCall) bool {
	return b.Application != "" || b.URL != "" || b.StatusURL != "" || b.From != "" || b.Join == "" && !onlyDials(b.Script)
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
