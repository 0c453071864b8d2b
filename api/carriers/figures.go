package carriers

import (
	"context"
	"math"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/trunk/trend"
	"github.com/conclave-voice/conclave/store"
)

type figuresResource struct {
	carriers carrierResource
	database *backend.Database
	now      func() time.Time
}

func registerFigures(s *rest.Server, carriers carrierResource) {
	h := figuresResource{carriers: carriers, database: s.Database, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/carrier-figures", ID: "get-carrier-figures", Tag: "Calls to the outside",
		Summary: "Show answer ratio, failures, delay, call duration and audio quality by carrier",
		Doc:     "It covers the outbound calls of all nodes. A figure that is unknown is absent.",
		Access:  auth.Operator, Asks: true, Errors: []int{http.StatusNotFound}}, h.get)
}

func (h figuresResource) get(ctx context.Context, in *struct {
	Carrier string `query:"carrier" maxLength:"255" doc:"Id or name of one carrier, whose figures are then also given over time"`
	Hours   int    `query:"hours" minimum:"1" maximum:"24" default:"24" doc:"How far to look back"`
}) (*rest.Reply[v1.CarrierReport], error) {
	var q trend.Query
	names, err := backend.Query(ctx, h.database, func(ctx context.Context) (map[store.CarrierID]string, error) {
		if in.Carrier == "" {
			return h.carriers.names(ctx)
		}
		c, err := h.carriers.carrier(ctx, in.Carrier)
		q.Carrier = c.ID
		return map[store.CarrierID]string{c.ID: c.Name}, err
	})
	if err != nil {
		return nil, err
	}
	period := time.Duration(in.Hours) * time.Hour
	q.Step = stepFor(period)
	end := h.now().UTC().Truncate(q.Step).Add(q.Step)
	q.From = end.Add(-period)
	if q.Carrier == "" {
		q.Step = period
	}
	found, silent := h.carriers.health.Trends.Find(ctx, q)

	v := v1.CarrierReport{From: q.From, Items: []v1.CarrierTrend{}}
	for id, name := range names {
		item, total := v1.CarrierTrend{ID: string(id), Name: name}, trend.Tally{}
		for at := q.From; at.Before(end); at = at.Add(q.Step) {
			tally := found.Series[id][at.Unix()]
			total.Add(tally)
			if q.Carrier != "" {
				item.Steps = append(item.Steps, v1.CarrierStep{From: at, CarrierFigures: figuresView(tally)})
			}
		}
		item.Total = figuresView(total)
		v.Items = append(v.Items, item)
	}
	slices.SortFunc(v.Items, func(a, b v1.CarrierTrend) int { return strings.Compare(a.Name, b.Name) })
	if found.Since.After(q.From) {
		v.CompleteSince = found.Since
	}
	for _, a := range silent {
		v.Silent = append(v.Silent, v1.SilentNode{Place: rest.PlaceView(a.Node), Problem: a.Problem})
	}
	return &rest.Reply[v1.CarrierReport]{Body: v}, nil
}

// stepFor divides a period into at most 48 steps.
func stepFor(period time.Duration) time.Duration {
	switch {
	case period <= 4*time.Hour:
		return trend.Resolution
	case period <= 12*time.Hour:
		return 15 * time.Minute
	}
	return 30 * time.Minute
}

func figuresView(t trend.Tally) v1.CarrierFigures {
	return v1.CarrierFigures{Attempts: t.Attempts, Answered: t.Answered, Failures: t.Failures, Unanswered: t.Unanswered,
		AnswerRatio:     meanView(trend.Mean{Count: t.Attempts, Sum: float64(t.Answered)}),
		PostDialSeconds: meanView(t.PostDialDelay), DurationSeconds: meanView(t.Duration),
		RatedCalls: t.MOS.Count, MOS: meanView(t.MOS), LossFrom: meanView(t.LossFrom), LossTo: meanView(t.LossTo)}
}

func meanView(m trend.Mean) *float64 {
	if m.Count == 0 {
		return nil
	}
	return new(math.Round(1e4*m.Sum/float64(m.Count)) / 1e4)
}
