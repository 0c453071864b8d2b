package callcontrol

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/conferences"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/callinfo"
	"github.com/conclave-voice/conclave/callflow/rights"
	"github.com/conclave-voice/conclave/conference/roster"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/store"
)

// adHocConferences has the handlers of conferences that are made from live calls. adhoc_list.go has their list.
type adHocConferences struct {
	store    backend.Conferences
	database *backend.Database
	nodes    backend.Nodes
	live     *liveCalls
	active   conferences.Active
}

func (h *liveCalls) registerAdHoc(s *rest.Server) {
	a := adHocConferences{store: s.Store, database: s.Database, nodes: s.Nodes, live: newLiveCalls(s), active: conferences.NewActive(s)}
	open := commandEndpoint("conference", "Turn a call and its peer into an ad-hoc conference")
	open.Doc, open.Errors = "The owner pays for each participant's time.", append(open.Errors, http.StatusPaymentRequired)
	rest.Register(s, open, a.open)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/ad-hoc-conferences", ID: "list-ad-hoc-conferences", Tag: ControlTag,
		Summary: "List active ad-hoc conferences, with participants present and gone", Access: auth.Reader, Asks: true,
		Errors: []int{http.StatusConflict}}, rest.WithScope(a.list))
}

func (a adHocConferences) open(ctx context.Context, in *struct {
	InCall
	Body *v1.NewAdHocConference
}) (*rest.Reply[v1.Commanded], error) {
	k := control.Command{Verb: control.Open}
	if in.Body != nil {
		var err error
		if k.AdHoc, err = a.optionsOf(ctx, *in.Body); err != nil {
			return nil, err
		}
	}
	return a.live.execute(ctx, in.InCall, k)
}

func (a adHocConferences) optionsOf(ctx context.Context, b v1.NewAdHocConference) (o control.AdHoc, err error) {
	if strings.TrimSpace(b.Name) != "" {
		if o.Name, err = store.CleanName(b.Name); err != nil {
			return o, err
		}
	}
	if b.Owner != "" {
		owner, err := a.live.findAccount(ctx, b.Owner)
		if err != nil {
			return o, problem.Reference(err, "owner "+problem.Excerpt(b.Owner))
		}
		o.Owner = owner.ID
	}
	o.Prompts = roster.Prompts(b.Prompts)
	return o, checkAdHocPrompts(b.Prompts)
}

// checkAdHocPrompts checks the form of the names. The call's node checks that the prompts exist.
func checkAdHocPrompts(p v1.AdHocPrompts) error {
	for _, name := range []string{p.Welcome, p.Join, p.Leave} {
		if id := prompt.ID(name); name != "" && (!prompt.IsCustom(id) || prompt.IsMusic(id)) {
			return problem.New(http.StatusUnprocessableEntity, "prompt %q: name one that was uploaded as custom-NAME", problem.Excerpt(name))
		}
	}
	if p.Music != "" && !prompt.IsMusic(prompt.ID(p.Music)) {
		return problem.New(http.StatusUnprocessableEntity, "music %q: name one that was uploaded as music-NAME", problem.Excerpt(p.Music))
	}
	return nil
}

// joinConference has a new call join another call's conference, and opens that if need be. The order's account must be that of the
// other call, or else the conference's owner.
func (h *liveCalls) joinConference(ctx context.Context, o *control.CallRequest, call store.CallID) error {
	account, board := o.Account.ID, h.switchboard.Board()
	k := asCaller(ctx, Keyed{}, control.Command{Verb: control.Open, Call: call, Account: account, To: o.To})
	c, err := board.Find(ctx, callinfo.Filter{Scope: k.Scope, Call: call})
	if err == nil {
		err = h.authorizeFor(ctx, *o, rights.AddParty, c.User)
	}
	if err != nil {
		return err
	}
	if c.Account != account {
		if c.Customer != o.Account.CustomerID {
			return callinfo.ErrNoCall
		}
		k.Account, k.AdHoc.Owner = "", account
	}
	if k.Actor.IsEmployee() { // its account is authorized, and so must be the one that pays
		k.AdHoc.Owner = account
	}
	opened, err := board.Do(ctx, k)
	o.Room, o.Inviter = opened.Room, c.User
	if err != nil || o.Room == nil || o.Room.AccountID == account {
		return err
	}
	if _, err = h.replica.Account(ctx, k.Scope, o.Room.AccountID); errors.Is(err, store.ErrNotFound) {
		err = problem.New(http.StatusConflict, "another account owns the conference, and would pay for the call; use a token of the customer")
	}
	return err
}
