package codes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/directory"
	"github.com/conclave-voice/conclave/media/prompt"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/store"
)

// Agents is a call.Factory.
type Agents struct {
	Groups    *groups.State
	Directory directory.Directory
}

// Accept refuses a user who is not an agent of any queue that the code selects.
func (a Agents) Accept(ctx context.Context, c *call.Call) (call.Acceptance, *call.Rejection) {
	c.Row.CustomerID = c.Target.CustomerID
	s := &agentSession{app: a, call: c}
	switch err := s.selectQueues(ctx); {
	case errors.Is(err, store.ErrNotFound):
		rejection := &call.Rejection{Status: 404, Step: "agent", Detail: "the user is not a member of such a queue"}
		return call.Acceptance{}, rejection.WithWarning("You are not a member of such a queue.")
	case err != nil:
		return call.Acceptance{}, c.StoreFailed("agent", err)
	}
	return call.Acceptance{App: s}, nil
}

// Restore begins again. A call that has made its change is releasing, and does not start.
func (a Agents) Restore(c *call.Call, _ *call.Checkpoint) (call.App, error) {
	s := &agentSession{app: a, call: c}
	return s, s.selectQueues(context.Background())
}

// agentSession is the call.App of one call.
type agentSession struct {
	call.NopPart
	app    Agents
	call   *call.Call
	agent  store.SIPUser
	queues []store.Group
}

// selectQueues finds the user's queues, or the one that follows the code. It returns store.ErrNotFound if there is none.
func (s *agentSession) selectQueues(ctx context.Context) (err error) {
	c, names := s.call, s.app.Directory
	ctx, cancel := c.Node.StoreContext(ctx)
	defer cancel()
	var customer store.CustomerID
	s.agent, customer = names.User(ctx, c.Party.User)
	if customer != c.Target.CustomerID {
		return fmt.Errorf("read SIP user %q: %w", c.Party.User, store.ErrNotFound)
	}
	if key := strings.TrimSuffix(c.Target.Feature.Argument, "#"); key != "" {
		s.queues = make([]store.Group, 1)
		s.queues[0], err = names.Group(ctx, customer, key)
	} else {
		s.queues, err = names.ListGroups(ctx, store.Scope{CustomerID: customer}, store.Page{Limit: store.MaxGroups})
	}
	s.queues = slices.DeleteFunc(s.queues, func(g store.Group) bool {
		return g.Kind != store.GroupQueue || !slices.Contains(g.Members, s.agent.Username)
	})
	if err == nil && len(s.queues) == 0 {
		return fmt.Errorf("find the queues of %s: %w", s.agent.Username, store.ErrNotFound)
	}
	return err
}

func (s *agentSession) Start() {
	c := s.call
	in, change, tone := true, "logged in to ", prompt.ToneJoin
	if c.Target.Feature.Feature == store.FeatureAgentLogout {
		in, change, tone = false, "logged out of ", prompt.ToneLeave
	}
	for _, queue := range s.queues {
		if err := s.app.Groups.SetLoggedIn(queue, s.agent, in); err != nil {
			c.Step("agent", call.Failed, err.Error())
			c.Log().Error("saving an agent's login failed", "user", s.agent.Username, "error", err)
			c.Release(store.CauseError, prompt.ServiceError)
			return
		}
		c.Step("agent", call.OK, change+queue.Name)
	}
	c.Release(store.CauseLeft, tone, prompt.MailSaved)
}
