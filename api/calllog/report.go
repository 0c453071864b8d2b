package calllog

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/usage"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
)

const (
	defaultReportPeriod = 7 * 24 * time.Hour
	// reportTime is how long a report reads. It leaves room for a last query within the request's timeout.
	reportTime = rest.RequestTimeout * 2 / 3
)

func (h resource) report(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.Window
	Zone
}) (*rest.Reply[v1.CallReport], error) {
	zone, err := usage.ZoneIn(in.Zone.Zone)
	if err != nil {
		return nil, err
	}
	began := h.now()
	in.To = cmp.Or(in.To, began).UTC()
	in.From = cmp.Or(in.From, in.To.Add(-defaultReportPeriod)).UTC()
	r, err := h.newReader(ctx, scope, in.Window)
	if err != nil {
		return nil, err
	}
	sums := newSums(zone, r.names)
	sums.From, sums.To = in.From, in.To
	for page, oldest := (store.Page{Limit: callsPerQuery}), in.To; ; {
		entries, next, err := r.read(ctx, page)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			sums.add(e)
			oldest = e.StartedAt
		}
		if page.After = next; next == "" {
			break
		}
		if h.now().Sub(began) > reportTime {
			sums.From, sums.Truncated = oldest, true
			break
		}
	}
	slices.SortFunc(sums.Queues, func(a, b v1.QueueReport) int { return cmp.Compare(store.Fold(a.Queue.Name), store.Fold(b.Queue.Name)) })
	return &rest.Reply[v1.CallReport]{Body: sums.CallReport}, nil
}

// sums is a report in the making.
type sums struct {
	v1.CallReport
	zone  *time.Location
	names directory
}

func newSums(zone *time.Location, names directory) *sums {
	return &sums{v1.CallReport{Hours: make([]v1.CallCounts, 24), Queues: []v1.QueueReport{}}, zone, names}
}

func (s *sums) add(e entry) {
	countCall(&s.Total, e)
	countCall(&s.Hours[e.StartedAt.In(s.zone).Hour()], e)
	for _, v := range e.visits {
		queue, exists := s.names[v.queue]
		if !exists {
			continue
		}
		i := slices.IndexFunc(s.Queues, func(q v1.QueueReport) bool { return q.Queue == queue })
		if i < 0 {
			i, s.Queues = len(s.Queues), append(s.Queues, v1.QueueReport{Queue: queue, Hours: make([]v1.QueueCounts, 24)})
		}
		countVisit(&s.Queues[i].Total, v)
		countVisit(&s.Queues[i].Hours[v.entered.In(s.zone).Hour()], v)
	}
}

func countCall(n *v1.CallCounts, e entry) {
	n.Calls++
	switch {
	case e.Direction == outgoing:
		n.Outgoing++
	case isMissed(e.Outcome):
		n.Missed++
	case e.Outcome == answered || len(e.AnsweredBy) > 0:
		n.Answered++
	}
}

func countVisit(n *v1.QueueCounts, v visit) {
	n.Calls++
	switch v.result {
	case store.CourseAnswered:
		n.Answered++
	case store.CourseAbandoned:
		n.Abandoned++
	case store.CourseCallback:
		n.Callbacks++
	default:
		n.Overflowed++
	}
	if !v.refused {
		n.Waited++
		n.WaitSeconds += seconds(v.wait)
		n.LongestWaitSeconds = max(n.LongestWaitSeconds, seconds(v.wait))
	}
}
