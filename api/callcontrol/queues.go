package callcontrol

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

func (h *liveCalls) registerQueues(s *rest.Server) {
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/accounts/{account}/queues", ID: "list-queues", Tag: "Queues",
		Summary: "List an account's queues and their callers",
		Doc:     "A queue exists while it has callers or agents.", Access: auth.Reader, Asks: true, Errors: []int{http.StatusNotFound}},
		h.listQueues)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/accounts/{account}/queues/{queue}/next",
		ID: "take-next-caller", Tag: "Queues",
		Summary: "Dequeue the first caller and run verbs for the call",
		Doc:     "Use dial to connect a phone as the agent, or listen to connect an application.", Access: auth.Manager, Asks: true,
		Errors: commandErrors}, lookup.WithFound(h.findAccount, h.takeNext))
}

// maxQueued bounds the callers that are listed for each queue.
const maxQueued = 100

func (h *liveCalls) listQueues(ctx context.Context, in *lookup.InAccount) (*rest.Reply[v1.Live[v1.Queue]], error) {
	account, err := h.findAccount(ctx, in.Account)
	if err != nil {
		return nil, err
	}
	queues, whole := h.switchboard.Board().Queues(ctx, account.ID, "")
	list := v1.Live[v1.Queue]{Items: []v1.Queue{}, Partial: !whole}
	for _, q := range queues {
		view := v1.Queue{Name: q.Name, Waiting: len(q.Callers), Agents: len(q.Agents), Talking: q.Talking, Callers: []v1.QueuedCall{}}
		for i, p := range q.Callers {
			view.LongestWait = max(view.LongestWait, int(h.clock.Now().Sub(p.Since).Seconds()))
			if i < maxQueued {
				view.Callers = append(view.Callers,
					v1.QueuedCall{CallID: string(p.Call), Priority: p.Priority, Since: p.Since, Callback: p.Part == queueing.Absent})
			}
		}
		list.Items = append(list.Items, view)
	}
	return &rest.Reply[v1.Live[v1.Queue]]{Body: list}, nil
}

func (h *liveCalls) takeNext(ctx context.Context, account store.Account, in *struct {
	lookup.InAccount
	Keyed
	Queue string `path:"queue" maxLength:"100"`
	Body  v1.Script
}) (*rest.Reply[v1.Commanded], error) {
	k := control.Command{Account: account.ID, Text: in.Queue}
	if err := h.readScript(in.Body, &k.Hook, &k.Verbs); err != nil {
		return nil, err
	}
	return commandedView(h.switchboard.Board().Next(ctx, asCaller(ctx, in.Keyed, k)))
}
