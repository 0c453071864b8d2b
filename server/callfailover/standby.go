package callfailover

import (
	"context"
	"fmt"
	"math"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/callflow/standby"
	"github.com/conclave-voice/conclave/sip/signaling"
	"github.com/conclave-voice/conclave/store"
)

// openStandby needs the keeper of the service addresses.
func (s *System) openStandby() error {
	c := &s.config
	if c.Standby == c.Calls.Place.Site {
		return fmt.Errorf("--standby-site %s is this node's own site: name another one", c.Standby)
	}
	s.standby = standby.New(standby.Config{
		Cluster: c.Cluster.Standby(), Site: c.Standby, AddressesFollow: c.StandbyAddresses, Node: c.Calls, Calls: c.Engine,
		Bindings: &c.Engine.Registrar.Bindings, Addresses: s.keeper, Accepts: c.Accepts, Heartbeat: s.storedHeartbeat,
		Notifier: c.Notifier, EndBridge: c.Engine.Members.EndBridge,
		Probe:       func(ctx context.Context, hop signaling.NextHop) error { return hop.Probe(ctx, c.Endpoint()) },
		ProbeDialog: func(ctx context.Context, d signaling.DialogState) (int, error) { return d.Probe(ctx, c.Endpoint()) },
		Clock:       c.Clock, Logger: c.Logger.Named("standby"),
	})
	c.Calls.Replication.Adopter = s.standby.Adopter
	if s.standby.Guard != nil {
		c.Calls.Replication.Standby = s.standby.Guard
	}
	return nil
}

// RunStandby copies to the standby site, and stands by for others, until ctx is done.
func (s *System) RunStandby(ctx context.Context) error { return s.standby.Run(ctx) }

// Evacuates reports whether the standby site is the only place that takes this node's calls.
func (s *System) Evacuates() bool { return s.standby.Guard != nil && s.standby.Guard.Evacuates() }

// giveRoomsTimeout is short, because the last node of a site may have no quorum. takeRoomsTimeout covers a silent standby site.
const giveRoomsTimeout, takeRoomsTimeout = 2 * time.Second, 15 * time.Second

// giveRoomsAway is for a stopping node. If it fails, the rooms fail over as after the loss of the site.
func (s *System) giveRoomsAway() {
	if !s.Evacuates() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), giveRoomsTimeout)
	defer cancel()
	if err := s.config.Cluster.Admin.DrainForStop(ctx); err != nil {
		s.config.Logger.Warn("cannot move this site's rooms to its standby site; drain a site before its nodes stop", "error", err)
	}
}

func (s *System) takeRoomsBack(ctx context.Context) {
	if s.stopping.Load() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, takeRoomsTimeout)
	defer cancel()
	if err := s.config.Cluster.Admin.EndDrainForStop(ctx); err != nil {
		s.config.Logger.Debug("cannot end the drain of this site yet", "error", err)
	}
}

func (s *System) storedHeartbeat(ctx context.Context, node string) (time.Time, error) {
	if s.config.Breaker.Open() {
		return time.Time{}, store.ErrUnreached
	}
	run, err := s.config.Store.LastRun(ctx, node)
	return run.HeartbeatAt, err
}

func (s *System) atStandby(a netip.Addr) bool {
	return s.standby.Guard != nil && s.standby.Guard.HasAddress(a)
}

func (s *System) siteAlive(site string) bool { return s.standby.Adopter.Alive(site) }

// standbyStatus returns nil without a standby site.
func (s *System) standbyStatus() *v1.Standby {
	if s.standby.Guard == nil {
		return nil
	}
	is := s.standby.Guard.Status()
	view := &v1.Standby{Site: s.config.Standby, Problem: is.Problem, LagSeconds: float64(is.Lag.Milliseconds()) / 1000, Calls: is.Calls,
		RefusingTrunks: is.Refusing}
	if is.Room != standby.Unlimited {
		view.Room = &is.Room
	}
	for _, a := range is.Addresses {
		view.ServiceAddresses = append(view.ServiceAddresses, a.String())
	}
	return view
}

// standbyLag is infinite without a usable copy.
func (s *System) standbyLag() float64 {
	switch is := s.standbyStatus(); {
	case is == nil:
		return 0
	case is.Problem != "":
		return math.Inf(1)
	default:
		return is.LagSeconds
	}
}
