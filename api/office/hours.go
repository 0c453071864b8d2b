package office

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/week"
	"github.com/conclave-voice/conclave/office/groups"
	"github.com/conclave-voice/conclave/store"
)

// maxTypedHours bounds the text of opening times, and that of holidays.
const maxTypedHours = 32 << 10

func hoursView(h *store.OpeningHours) *v1.OpeningHours {
	if h == nil {
		return nil
	}
	v := &v1.OpeningHours{Zone: h.Zone, Times: []string{}, Holidays: []string{}, Open: h.Open, Closed: h.Closed, Holiday: h.Holiday}
	for _, span := range h.Times {
		v.Times = append(v.Times, span.Hours())
	}
	for _, holiday := range h.Holidays {
		v.Holidays = append(v.Holidays, holiday.String())
	}
	return v
}

// setHours applies an edit, which may be nil.
func setHours(g *store.Group, b *v1.OpeningHoursEdit) error {
	if b == nil {
		return nil
	}
	h := *cmp.Or(g.Hours, &store.OpeningHours{})
	g.Hours = &h
	fields.Apply(&h.Zone, b.Zone)
	fields.Apply(&h.Open, b.Open)
	fields.Apply(&h.Closed, b.Closed)
	fields.Apply(&h.Holiday, b.Holiday)
	return cmp.Or(refusal.Mark(setTyped(&h.Times, "opening times", b.Times, week.ParseHours), "hours.times", "opening-times"),
		setTyped(&h.Holidays, "holidays", b.Holidays, week.ParseHolidays))
}

func setTyped[T any](list *[]T, field string, lines *[]string, parse func(string) ([]T, error)) (err error) {
	if lines == nil {
		return nil
	}
	text := strings.Join(*lines, "\n")
	if len(text) > maxTypedHours {
		return problem.New(http.StatusUnprocessableEntity, "%s: write at most %d characters", field, maxTypedHours)
	}
	*list, err = parse(text)
	if err != nil {
		return fmt.Errorf("%w %s: %w", store.ErrInvalid, field, err)
	}
	return nil
}

// nightKeys has the present state of opening hours. It works without the database.
type nightKeys struct {
	state   *groups.State
	replica backend.Copy
}

func registerNightKeys(s *rest.Server) {
	h := nightKeys{state: s.Groups, replica: s.Copy}
	rest.Register(s, rest.Endpoint{Method: http.MethodPut, Path: "/groups/{group}/night", ID: "put-night-key", Tag: "Office",
		Summary: "Turn the night key of opening hours on or off", Access: auth.Manager, Asks: true,
		Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.put)
}

// hoursStatus returns nil for other kinds of groups.
func hoursStatus(state *groups.State, g store.Group) *v1.HoursStatus {
	if g.Hours == nil {
		return nil
	}
	period := state.Period(g)
	return &v1.HoursStatus{Period: string(period), Night: state.Night.On(g.CustomerID, g.ID), Destination: cmp.Or(g.Hours.During(period)...)}
}

func (h nightKeys) put(ctx context.Context, in *struct {
	InGroup
	Body v1.NightKey
}) (*rest.Reply[v1.HoursStatus], error) {
	g, err := in.find(ctx, h.replica)
	if err != nil {
		return nil, err
	}
	if g.Hours == nil {
		return nil, problem.New(http.StatusConflict, "%s has no night key; name a group of the kind hours", g.Name)
	}
	before := h.state.Night.On(g.CustomerID, g.ID)
	if err := h.state.Night.Set(g, in.Body.On); err != nil {
		return nil, err
	}
	rest.ChangedOutsideStore(ctx, map[string]bool{"night": before}, map[string]bool{"night": in.Body.On})
	return &rest.Reply[v1.HoursStatus]{Body: *hoursStatus(h.state, g)}, nil
}
