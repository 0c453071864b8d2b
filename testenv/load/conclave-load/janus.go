package main

import (
	"context"
	"errors"
	"net/netip"

	"github.com/conclave-voice/conclave/testenv/load"
	"github.com/conclave-voice/conclave/testenv/load/janus"
)

// measureJanus is measureNode for the peer.
func (o *options) measureJanus(ctx context.Context, l load.Options) (m measured, err error) {
	if o.srtp || o.onePort || o.commands != (load.Commands{}) || len(l.Codecs) != 1 || l.Codecs[0].Name != "PCMU" {
		return m, errors.New("--janus: its callers have plain PCMU, a port each, and get no commands; leave out the flags for anything else")
	}
	bridge, err := janus.Start(ctx, o.nodeCPU, o.ports.http)
	if err != nil {
		return m, err
	}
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
