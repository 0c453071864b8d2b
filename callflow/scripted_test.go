package callflow

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

const scriptNumber = "5550700"

// scripted has scriptNumber lead to an application of the account with a script.
func (p *pair) scripted(app store.Program) store.Program {
	p.Helper()
	app.ID, app.CustomerID, app.AccountID, app.Name = store.NewApplicationID(), p.room.CustomerID, p.room.AccountID, "app"
	app.HomeSite, app.Secret, app.CreatedAt = "here", "secret", time.Now()
	p.must(p.store.PutApplication(p.Context(), app))
	p.must(p.store.CreateAccessNumber(p.Context(), store.AccessNumber{ID: store.NewAccessNumberID(), Number: scriptNumber, Language: "en",
		Application: store.ApplicationProgram, ApplicationID: app.ID, CustomerID: app.CustomerID, CodeSpace: scriptNumber}))
	return app
}

func (p *pair) editAccount(e store.AccountEdit) store.Account {
	p.Helper()
	a, err := p.store.EditAccount(p.Context(), store.Scope{}, p.room.AccountID, e)
	p.must(err)
	return a
}

// callAs calls a number at node a, with a number in From, and returns the error of a refusal.
func (h *handset) callAs(ctx context.Context, from, number string, handler signaling.DialogHandler) error {
	h.Helper()
	offer, err := h.LocalOffer()
	h.must(err)
	target := "sip:" + number + "@" + h.nodes["a"].sip.Addrs()[0].Addr.String()
	dialog, answer, err := h.sip.Dial(ctx, signaling.DialRequest{Target: target, From: signaling.Party{User: from}, Offer: offer}, handler)
	if err != nil {
		return err
	}
	h.dialog = dialog
	return h.RemoteAnswer(answer)
}

// traced reports whether the trace of a call has a step with a text.
func (p *pair) traced(text string) bool {
	calls, _, err := p.store.SearchCalls(p.Context(), store.Scope{}, store.CallFilter{}, store.Page{})
	p.must(err)
	return slices.ContainsFunc(calls, func(c store.Call) bool {
		_, steps, err := p.store.Call(p.Context(), store.Scope{}, c.ID)
		p.must(err)
		return slices.ContainsFunc(steps, func(s store.CallStep) bool { return strings.Contains(s.Detail, text) })
	})
}

// outgoing waits for so many records in all, and returns those of calls that the account has made.
func (p *pair) outgoing(records int) []store.XDR {
	p.Helper()
	p.eventually("the calls have their records", func() bool { return len(p.xdrs()) >= records })
	return slices.DeleteFunc(p.xdrs(), func(x store.XDR) bool { return x.Service != store.ServiceOutgoing })
}
