package server

import (
	"context"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/conclave-voice/conclave/internal/pacing"
)

// reportEvery is how often the node reports to systemd. WatchdogSec in the unit should be many times
// as long.
const reportEvery = time.Second

// report notifies systemd of readiness, status and shutdown (sd_notify(3)), in a service of Type=notify. checkHealth feeds the watchdog;
// if that stops, systemd restarts the node, and its calls continue.
func (n *Node) report(ctx context.Context) error {
	started := false
	for pacing.Sleep(ctx, pacing.Aligned(n.clock), reportEvery) {
		now, _ := n.readiness()
		state := "STATUS=" + now.Status
		if !started && n.joined.Load() && n.recovered() {
			started = true
			state += "\nREADY=1"
		}
		notifySystemd(n.logger, state)
	}
	limit := n.config.Failover.StopTimeout + time.Minute // for what follows the wait for calls
	notifySystemd(n.logger, fmt.Sprintf("STOPPING=1\nSTATUS=stopping\nEXTEND_TIMEOUT_USEC=%d", limit.Microseconds()))
	return nil
}

func notifySystemd(logger hclog.Logger, state string) {
	socket := os.Getenv("NOTIFY_SOCKET")
	if socket == "" {
		return
	}
	conn, err := net.Dial("unixgram", socket) // a name that begins with @ is an abstract one
	if err == nil {
		_, err = conn.Write([]byte(state))
		conn.Close()
	}
	if err != nil {
		logger.Warn("cannot notify systemd", "state", state, "error", err)
	}
}
