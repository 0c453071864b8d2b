package api

import (
	"context"
	"net/http"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/queueing"
	"github.com/conclave-voice/conclave/jambonz/control"
	"github.com/conclave-voice/conclave/store"
)

func (h *liveCalls) registerQueues(s *server) {
	register(s, endpoint{method: http.MethodGet, path: "/accounts/{account}/queues", id: "list-queues", tag: "Queues",
		summary: "List an account's queues and their callers",
		doc:     "A queue exists while it has callers or agents.", access: auth.Reader, asks: true, errors: []int{http.StatusNotFound}},
		h.listQueues)
	register(s, endpoint{method: http.MethodPost, path: "/accounts/{account}/queues/{queue}/next", id: "take-next-caller", tag: "Queues",
		summary: "Dequeue the first caller and run verbs for the call",
		doc:     "Use dial to connect a phone as the agent, or listen to connect an application.", access: auth.Manager, asks: true,
		errors: commandErrors}, withFound(h.findAccount, h.takeNext))
}

// maxQueued bounds the callers that are listed for each queue.
const maxQueued = 100

func (h *liveCalls) listQueues(ctx context.Context, in *Named) (*reply[v1.Live[v1.Queue]], error) {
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
	return &reply[v1.Live[v1.Queue]]{list}, nil
}

func (h *liveCalls) takeNext(ctx context.Context, account store.Account, in *struct {
	Named
	Keyed
	Queue string `path:"queue" maxLength:"100"`
	Body  v1.Script
}) (*reply[v1.Commanded], error) {
	k := control.Command{Account: account.ID, Text: in.Queue}
	if err := h.readScript(in.Body, &k.Hook, &k.Verbs); err != nil {
		return nil, err
	}
	return commandedView(h.switchboard.Board().Next(ctx, asCaller(ctx, in.Keyed, k)))
}
