package main

import (
	"context"
	"errors"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/janus"
	"github.com/conclave-voice/conclave/testenv/load/rtpengine"
)

// measureJanus is measureNode for Janus.
func (o *options) measureJanus(ctx context.Context, l load.Options) (m measured, err error) {
	if o.srtp || o.onePort || o.commands != (load.Commands{}) || len(l.Codecs) != 1 || l.Codecs[0].Name != "PCMU" {
		return m, errors.New("--janus: its callers have plain PCMU, a port each, and get no commands; leave out the flags for anything else")
	}
	bridge, err := janus.Start(ctx, o.nodeCPU, o.ports.http)
	if err != nil {
		return m, err
	}
	return o.measurePeer(ctx, l, bridge)
}

// measureRTPEngine is measureNode for rtpengine.
func (o *options) measureRTPEngine(ctx context.Context, l load.Options) (m measured, err error) {
	if o.srtp || o.onePort || o.commands != (load.Commands{}) || len(l.Codecs) != 1 || l.RoomSize != 2 || l.Callers%2 != 0 {
		return m, errors.New("--rtpengine: use --room-size 2, an even number of callers and one codec, without --srtp, --one-port or commands")
	}
	proxy, err := rtpengine.Start(ctx, o.nodeCPU, o.ports.http, l.Codecs[0])
	if err != nil {
		return m, err
	}
	return o.measurePeer(ctx, l, proxy)
}

// peer is another media server.
type peer interface {
	load.Mixer
	Usage() (cpu time.Duration, memory int64, err error)
	Stop()
}

// measurePeer holds the callers on a peer, and then stops it.
func (o *options) measurePeer(ctx context.Context, l load.Options, bridge peer) (m measured, err error) {
	defer bridge.Stop()
	var failed error
	look := func(f *load.Figures) {
		var err error
		f.CPU, f.Memory, err = bridge.Usage()
		failed = errors.Join(failed, err)
	}
	look(&m.idle)
	l.Local, l.Hold = netip.MustParseAddr("127.0.0.1"), o.duration
	l.Begun = func() { look(&m.before); m.stolen = stolen(o.nodeCPU) }
	l.Done = func() { look(&m.after); m.stolen = stolen(o.nodeCPU) - m.stolen }
	m.report.Window, err = load.RunOther(ctx, l, bridge)
	m.callers, m.report.Calls.Answered = l.Callers, l.Callers // else there is an error
	return m, errors.Join(err, failed)
}
