package sqlstore

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

const webhookColumns = "id, customer_id, url, secret, events, created_at, old_secrets"

func scanWebhook(r scanner) (w store.Webhook, err error) {
	var events string
	err = r.Scan(&w.ID, &w.CustomerID, &w.URL, &w.Secret, &events, instant{&w.CreatedAt}, asJSON{&w.Old})
	for t := range strings.FieldsSeq(events) {
		w.Events = append(w.Events, store.EventType(t))
	}
	return w, err
}

func (s *Store) RotateSecret(ctx context.Context, sc store.Scope, id store.WebhookID, secret string, now, until time.Time) (w store.Webhook, err error) {
	err = s.transact(ctx, "new secret of webhook "+string(id), func(q tx) error {
		q.watch(ctx, "webhook", "id", id)
		old, err := webhookIn(ctx, q, sc, id)
		if w = old; err != nil || w.Secret == secret {
			return err
		}
		if w, err = w.Rotated(secret, now, kept(until)); err != nil {
			return err
		}
		if err := w.Validate(); err != nil {
			return err
		}
		if err := auditChange(ctx, q, old, w); err != nil {
			return err
		}
		text, err := jsonOf(w.Old, len(w.Old) == 0)
		if err != nil {
			return err
		}
		return one(q.ExecContext(ctx, "UPDATE webhook SET secret = $1, old_secrets = $2 WHERE id = $3", w.Secret, text, id))
	})
	return w, err
}

func (s *Store) CreateWebhook(ctx context.Context, w store.Webhook) error {
	if err := w.Validate(); err != nil {
		return fmt.Errorf("create webhook: %w", err)
	}
	var events []string
	for _, t := range w.Events {
		events = append(events, string(t))
	}
	return s.transact(ctx, "create webhook", func(q tx) error {
		q.watch(ctx, "webhook", "id", w.ID)
		if err := requireExisting(ctx, q, customers, w.CustomerID); err != nil {
			return err
		}
		others, err := count(ctx, q, "SELECT COUNT(*) FROM webhook WHERE customer_id = $1 AND id <> $2", w.CustomerID, w.ID)
		if err != nil {
			return err
		}
		if others >= store.MaxWebhooks {
			return refusal.Mark(fmt.Errorf("%w: the customer has %d webhooks, and may have no more; remove one", store.ErrInvalid, others),
				"", "limit", "max", others)
		}
		n, err := insert(ctx, q, "webhook", webhookColumns, "ON CONFLICT (id) DO NOTHING",
			w.ID, w.CustomerID, w.URL, w.Secret, strings.Join(events, " "), micros(w.CreatedAt), "")
		if err != nil || n == 0 {
			return err
		}
		return auditChange(ctx, q, nil, w)
	})
}

func (s *Store) ListWebhooks(ctx context.Context, sc store.Scope, p store.Page) ([]store.Webhook, error) {
	var w where
	w.scope(sc, "customer_id")
	w.search(p.Search, sc, "webhook", searched{texts: []string{"url"}, owner: customers})
	return list(ctx, s, "list webhooks", scanWebhook, webhookColumns, "webhook", w, p)
}

// webhookIn finds a webhook that the scope may see.
func webhookIn(ctx context.Context, q querier, sc store.Scope, id store.WebhookID) (store.Webhook, error) {
	var w where
	w.and("id = ?", id).scope(sc, "customer_id")
	return scanWebhook(q.QueryRowContext(ctx, "SELECT "+webhookColumns+" FROM webhook"+w.text(), w.args...))
}

func (s *Store) DeleteWebhook(ctx context.Context, sc store.Scope, id store.WebhookID) error {
	return s.transact(ctx, "delete webhook "+string(id), func(q tx) error {
		q.watch(ctx, "webhook", "id", id)
		var w where
		w.and("id = ?", id).scope(sc, "customer_id")
		old, err := scanWebhook(q.QueryRowContext(ctx, "DELETE FROM webhook"+w.text()+" RETURNING "+webhookColumns, w.args...))
		if err != nil {
			return q.gone(err)
		}
		return auditChange(ctx, q, old, nil)
	})
}

const webhookEventColumns = "id, webhook_id, type, at, data, attempts, due_at, ended_at, error"

func scanWebhookEvent(r scanner) (e store.Event, err error) {
	err = scanWebhookEventAnd(r, &e)
	return e, err
}

// scanWebhookEventAnd reads an event, and what was asked for with it.
func scanWebhookEventAnd(r scanner, e *store.Event, more ...any) error {
	var data string
	err := r.Scan(append([]any{&e.ID, &e.WebhookID, &e.Type, instant{&e.At}, &data, &e.Attempts, instant{&e.DueAt}, instant{&e.EndedAt}, &e.Error}, more...)...)
	e.Data = object(data)
	return err
}

// queueEvent makes an event for a webhook, which is due at once.
func queueEvent(p *pipeline, w store.Webhook, t store.EventType, at time.Time, data string) store.Event {
	if at.IsZero() {
		at = time.UnixMicro(1) // no time would mean that it is not due
	}
	e := store.Event{ID: store.NewEventID(), WebhookID: w.ID, Type: t, At: kept(at), Data: object(data), DueAt: kept(at)}
	p.insert("webhook_event", webhookEventColumns+", destination", "",
		[][]any{{e.ID, e.WebhookID, e.Type, micros(e.At), data, 0, micros(e.DueAt), 0, "", w.Destination()}})
	return e
}

func (s *Store) NotifyCallLimit(ctx context.Context, customer store.CustomerID, l store.CallLimit, at time.Time) error {
	return s.pipelined(ctx, "queue the limit event of account "+string(l.AccountID), func(r runner) error {
		read, write := s.newPipeline(), s.newPipeline()
		webhooks := readWebhooks(read, []store.CustomerID{customer})
		if err := r.run(ctx, read); err != nil {
			return err
		}
		if err := notifyCustomer(write, webhooks[customer], store.EventCallLimit, at, l); err != nil {
			return err
		}
		return r.run(ctx, write)
	})
}

// readWebhooks returns the webhooks of customers, which are there when the pipeline has run.
func readWebhooks(p *pipeline, customers []store.CustomerID) map[store.CustomerID][]store.Webhook {
	found := map[store.CustomerID][]store.Webhook{}
	queryAmong(p, func(r scanner) error {
		w, err := scanWebhook(r)
		found[w.CustomerID] = append(found[w.CustomerID], w)
		return err
	}, "SELECT "+webhookColumns+" FROM webhook WHERE customer_id", customers)
	return found
}

// notifyCustomer makes an event for each of a customer's webhooks that wants it.
func notifyCustomer(p *pipeline, webhooks []store.Webhook, t store.EventType, at time.Time, about any) error {
	data, err := json.Marshal(about)
	if err != nil {
		return err
	}
	for _, w := range webhooks {
		if !w.Wants(t) {
			continue
		}
		p.lock("SELECT 1 FROM webhook WHERE id = $1", w.ID)
		p.require("EXISTS (SELECT 1 FROM webhook WHERE id = $1)", w.ID)
		queueEvent(p, w, t, at, string(data))
	}
	return nil
}

// mostWaiting events may wait for a webhook when it is to be tested.
const mostWaiting = 20

func (s *Store) TestWebhook(ctx context.Context, sc store.Scope, id store.WebhookID, at time.Time) (e store.Event, err error) {
	err = s.transact(ctx, "test webhook "+string(id), func(q tx) error {
		w, err := webhookIn(ctx, q, sc, id)
		if err != nil {
			return err
		}
		waiting, err := count(ctx, q, "SELECT COUNT(*) FROM webhook_event WHERE webhook_id = $1 AND due_at <> 0", id)
		if err != nil {
			return err
		}
		if waiting >= mostWaiting {
			return fmt.Errorf("%w: %d events are already queued for it; check its deliveries", store.ErrInUse, waiting)
		}
		e = queueEvent(q.later, w, store.EventTest, at, "{}")
		return nil
	})
	return e, err
}

func (s *Store) ListEvents(ctx context.Context, sc store.Scope, id store.WebhookID, p store.Page) ([]store.Event, error) {
	what := "events of webhook " + string(id)
	if err := s.query(ctx, what, func(q querier) error {
		_, err := webhookIn(ctx, q, sc, id)
		return err
	}); err != nil {
		return nil, err
	}
	var w where
	w.and("webhook_id = ?", id)
	return list(ctx, s, what, scanWebhookEvent, webhookEventColumns, "webhook_event", w, p)
}

// ClaimEvents looks first, and only writes if there is something: every node asks all the time.
// urgentFirst orders events as store.EventType.Urgent asks.
const urgentFirst = "CASE WHEN type = '" + string(store.EventCallEmergency) + "' THEN 0 ELSE 1 END"

func (s *Store) ClaimEvents(ctx context.Context, now, until time.Time, busy []store.Lane, most int) ([]store.DueEvent, error) {
	w := where{conditions: []string{"due_at <> 0"}} // as the index has it
	w.and("due_at <= ?", micros(now))
	for _, lane := range busy {
		condition := "customer_id <> " + w.parameter(lane.CustomerID)
		if lane.Destination != "" {
			condition = fmt.Sprintf("(%s OR destination <> %s)", condition, w.parameter(lane.Destination))
		}
		w.is(condition)
	}
	due, err := all(ctx, s, "events that are due", scanDueAt(now), fmt.Sprintf(`SELECT
			event.id, webhook_id, type, at, data, attempts, due_at, ended_at, error, url, secret, old_secrets, destination, customer_id
		FROM (SELECT webhook_event.*,
				ROW_NUMBER() OVER (PARTITION BY customer_id, destination ORDER BY %[3]s, due_at, webhook_event.id) AS place
			FROM webhook_event JOIN webhook ON webhook.id = webhook_id%[1]s) AS event
		JOIN webhook ON webhook.id = webhook_id WHERE place = 1 ORDER BY %[3]s, due_at, event.id LIMIT %[2]d`,
		w.text(), most, urgentFirst), w.args...)
	if err != nil || len(due) == 0 {
		return nil, err
	}
	ids := make([]store.EventID, len(due))
	for i, e := range due {
		ids[i] = e.ID
	}
	var mine []store.EventID
	err = s.transact(ctx, "claim events", func(q tx) (err error) {
		condition, args := among("id", ids)
		n := len(args)
		mine, err = rows(ctx, q, scanValue[store.EventID],
			fmt.Sprintf(
				"UPDATE webhook_event SET due_at = $%d, attempts = attempts + 1 WHERE due_at <> 0 AND due_at <= $%d AND %s RETURNING id",
				n+1, n+2, condition),
			append(args, micros(until), micros(now))...)
		return err
	})
	due = slices.DeleteFunc(due, func(e store.DueEvent) bool { return !slices.Contains(mine, e.ID) })
	for i := range due {
		due[i].Attempts, due[i].DueAt = due[i].Attempts+1, kept(until)
	}
	return due, err
}

func scanDueAt(now time.Time) func(scanner) (store.DueEvent, error) {
	return func(r scanner) (d store.DueEvent, err error) {
		var w store.Webhook
		err = scanWebhookEventAnd(r, &d.Event, &d.URL, &w.Secret, asJSON{&w.Old}, &d.Destination, &d.CustomerID)
		d.Secrets = w.Secrets(now)
		return d, err
	}
}

func (s *Store) EndAttempt(ctx context.Context, a store.Attempt) error {
	ended := a.At
	if !a.Next.IsZero() {
		ended = time.Time{}
	}
	w := where{args: []any{micros(a.Next), micros(ended), a.Error}}
	w.and("id = ?", a.Event).and("ended_at = ?", 0)
	if a.Error != "" {
		w.and("attempts = ?", a.Number)
	}
	return execute(ctx, s, "attempt to deliver event "+string(a.Event),
		"UPDATE webhook_event SET due_at = $1, ended_at = $2, error = $3"+w.text(), w.args...)
}

func (s *Store) ForgetEvents(ctx context.Context, t time.Time) (forgotten int, err error) {
	return executeCounting(ctx, s, fmt.Sprint("prune events that ended before ", t.UTC()),
		`DELETE FROM webhook_event WHERE id IN
			(SELECT id FROM webhook_event WHERE ended_at <> 0 AND ended_at < $1 ORDER BY ended_at LIMIT $2)`, micros(t), forgetAtOnce)
}

func (s *Store) StreamWebhooks(ctx context.Context) ([]store.Webhook, error) {
	list, err := all(ctx, s, "webhooks for events of calls", scanWebhook, "SELECT "+webhookColumns+" FROM webhook WHERE events <> '' ORDER BY id")
	return slices.DeleteFunc(list, func(w store.Webhook) bool { return !slices.ContainsFunc(w.Events, store.EventType.Streamed) }), err
}

// mostBehind events may wait for a webhook before it is given no more of the stream.
const mostBehind = 10_000

func (s *Store) PutEvents(ctx context.Context, id store.WebhookID, events []store.Event) error {
	return s.transact(ctx, "events for webhook "+string(id), func(q tx) error {
		w, err := webhookIn(ctx, q, store.Scope{}, id)
		if err != nil {
			return err
		}
		waiting, err := count(ctx, q, "SELECT COUNT(*) FROM webhook_event WHERE webhook_id = $1 AND due_at <> 0", id)
		if err != nil {
			return err
		}
		room := mostBehind
		if !slices.ContainsFunc(events, func(e store.Event) bool { return !e.Type.Urgent() }) {
			room *= 2
		}
		if int(waiting) >= room {
			return fmt.Errorf("%w: %d events are already queued for it", store.ErrInUse, waiting)
		}
		var all [][]any
		for _, e := range events {
			all = append(all, []any{e.ID, id, e.Type, micros(e.At), string(e.Data), 0, micros(e.DueAt), 0, "", w.Destination()})
		}
		return insertAll(ctx, q, "webhook_event", webhookEventColumns+", destination", "ON CONFLICT (id) DO NOTHING", all)
	})
}
