package usage

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

type usageResource struct {
	store interface {
		lookup.Store
		backend.Records
	}
	now func() time.Time
}

func registerUsage(s *rest.Server) {
	h := usageResource{store: s.Store, now: s.Now}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/usage", ID: "get-usage", Tag: "Usage records",
		Summary: "Sum usage by day or by room",
		Doc:     "Stays count at their end time, with corrections applied. Days and rooms without usage are omitted.",
		Access:  auth.Reader}, h.getUsage)
}

const (
	// defaultUsagePeriod is how far back usage is added up if nothing is said.
	defaultUsagePeriod = 30 * 24 * time.Hour
	// maxUsagePeriod bounds what is added up at once: a leap year, and a day more for time zones.
	maxUsagePeriod = 367 * 24 * time.Hour
)

func (h usageResource) getUsage(ctx context.Context, in *struct {
	Usage
	By   string `query:"by" enum:"day,room" default:"day"`
	Zone string `query:"zone" maxLength:"64" default:"UTC" doc:"Time zone of the days" example:"Europe/Berlin"`
	Top  int    `query:"top" minimum:"0" doc:"Only this many days or rooms, by descending amount. The totals count all. Default: all"`
}) (*rest.Reply[v1.UsageSums], error) {
	zone, err := ZoneIn(in.Zone)
	if err != nil {
		return nil, err
	}
	if in.To.IsZero() {
		in.To = h.now()
	}
	if in.From.IsZero() {
		in.From = in.To.Add(-defaultUsagePeriod)
	}
	if in.To.Sub(in.From) > maxUsagePeriod {
		return nil, problem.New(http.StatusUnprocessableEntity, "from %s to %s is more than a year; request each year separately",
			in.From.Format(time.DateOnly), in.To.Format(time.DateOnly))
	}
	scope, f, err := usageFilter(ctx, h.store, in.Usage)
	if err != nil {
		return nil, err
	}
	if in.By == "room" {
		rows, err := h.store.UsageByRoom(ctx, scope, f)
		return usageSums(rest.Unpaged(rows, usageView).Body.Items, in.Top), err
	}
	rows, err := h.store.UsageByTime(ctx, scope, f)
	return usageSums(byDay(rows, zone), in.Top), err
}

func usageSums(items []v1.Usage, top int) *rest.Reply[v1.UsageSums] {
	v := v1.UsageSums{Totals: []v1.Usage{}}
	for _, u := range items {
		i, known := slices.BinarySearchFunc(v.Totals, u.Currency, func(t v1.Usage, c string) int { return cmp.Compare(t.Currency, c) })
		if !known {
			v.Totals = slices.Insert(v.Totals, i, v1.Usage{Currency: u.Currency})
		}
		v.Totals[i].Stays += u.Stays
		v.Totals[i].DurationSeconds += u.DurationSeconds
		v.Totals[i].VideoSeconds += u.VideoSeconds
		v.Totals[i].Amount += u.Amount
	}
	if top > 0 {
		slices.SortStableFunc(items, func(a, b v1.Usage) int { return cmp.Compare(b.Amount, a.Amount) })
		items = items[:min(top, len(items))]
	}
	v.Items = append([]v1.Usage{}, items...)
	return &rest.Reply[v1.UsageSums]{Body: v}
}

func usageView(u store.UsageSum) v1.Usage {
	return v1.Usage{RoomID: string(u.RoomID), RoomName: u.RoomName, Stays: u.Stays, DurationSeconds: int64(u.Duration / time.Second),
		VideoSeconds: int64(u.Video / time.Second), Amount: u.Amount, Currency: u.Currency}
}

// byDay adds up what is sorted by time to the days of a time zone.
func byDay(rows []store.UsageSum, zone *time.Location) []v1.Usage {
	type key struct{ day, currency string }
	var days []v1.Usage
	places := map[key]int{}
	for _, u := range rows {
		k := key{u.At.In(zone).Format(time.DateOnly), u.Currency}
		at, known := places[k]
		if !known {
			at = len(days)
			places[k] = at
			days = append(days, v1.Usage{Day: k.day, Currency: k.currency})
		}
		days[at].Stays += u.Stays
		days[at].DurationSeconds += int64(u.Duration / time.Second)
		days[at].VideoSeconds += int64(u.Video / time.Second)
		days[at].Amount += u.Amount
	}
	return days
}
