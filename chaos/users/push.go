package users

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"net/netip"
	"sync"

	"github.com/conclave-voice/conclave/chaos/admin"
	"github.com/conclave-voice/conclave/chaos/scenario"
	"github.com/conclave-voice/conclave/chaos/system"
	"github.com/conclave-voice/conclave/testenv/caller"
	"github.com/conclave-voice/conclave/testenv/pushgateway"
)

// pushGateways wake the phones that sleep. Each location has one, so that a node which reaches a phone reaches its gateway too.
type pushGateways struct {
	byApp map[string]*pushgateway.Gateway
	wakes sync.Map // a func(callID string) for each token
}

// open leaves all phones awake outside a lab, and with a build that lacks push gateways.
func (g *pushGateways) open(ctx context.Context, p *Player) error {
	network, isLab := p.System.(*system.Lab)
	g.byApp = map[string]*pushgateway.Gateway{}
	for _, k := range p.phones {
		if !isLab || !k.Sleeps || !k.IsUser() {
			continue
		}
		app := cmp.Or(k.location, scenario.SiteOf(k.Node))
		if g.byApp[app] == nil {
			if err := g.add(ctx, p, network, app); p.lacks("push gateways", err) {
				return nil
			} else if err != nil {
				return err
			}
		}
		k.pushApp = app
	}
	return nil
}

func (g *pushGateways) add(ctx context.Context, p *Player, network *system.Lab, location string) error {
	listener, err := network.Listen(ctx, location)
	if err != nil {
		return err
	}
	gateway := pushgateway.Serve(listener, g.take)
	g.byApp[location] = gateway
	return p.Provision(ctx, admin.Put(admin.Path("/push-gateways/%s", location),
		admin.Fields{"url": gateway.URL, "provider": caller.PushProvider, "app": location, "secret": gateway.Secret}))
}

func (g *pushGateways) take(p pushgateway.Push) int {
	wake, found := g.wakes.Load(p.Data.Token)
	if !found {
		return http.StatusGone
	}
	wake.(func(string))(p.Data.SIPCallID)
	return http.StatusOK
}

// putToSleep registers a phone's line until its node knows the gateway.
func (g *pushGateways) putToSleep(ctx context.Context, k *phone) error {
	line := k.line
	g.wakes.Store(line.Account().User, func(callID string) {
		servers := []netip.AddrPort{line.Account().Server}
		for _, n := range k.candidates() {
			servers = append(servers, n.Target(k.kind()))
		}
		line.Wake(k.player.open, callID, servers...)
	})
	return retry(ctx, func() error {
		if line.Sleeps() {
			return nil
		}
		return cmp.Or(line.RegisterAt(ctx, 1, line.Account().Server), errors.New("the node promises no pushes"))
	})
}

func (g *pushGateways) close() (err error) {
	for _, gateway := range g.byApp {
		err = errors.Join(err, gateway.Close())
	}
	return err
}
