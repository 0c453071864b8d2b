package presence

import (
	"context"

	"github.com/conclave-voice/conclave/callflow/notifier"
	"github.com/conclave-voice/conclave/replication/activity"
	"github.com/conclave-voice/conclave/store"
)

// Event is the name of the event package.
const Event = "presence"

// Package returns the event package. Its resources are named by user name.
func (s *Service) Package() notifier.Package { return eventPackage{s} }

type eventPackage struct{ service *Service }

func (eventPackage) Event() string       { return Event }
func (eventPackage) ContentType() string { return pidfType }

func (p eventPackage) Resolve(ctx context.Context, _ store.SIPUser, customer store.CustomerID, target string) (string, bool) {
	user, found := p.service.config.Directory.Colleague(ctx, customer, target)
	return user.Username, found
}

func (p eventPackage) Document(r notifier.Resource, v notifier.View) []byte {
	return writePIDF(v.Entity, p.service.of(activity.Party{Customer: r.Customer, Name: r.Name}))
}
