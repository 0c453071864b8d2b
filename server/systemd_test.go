package server

import (
	"context"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/jonboulle/clockwork"
)

// listenAsSystemd takes the notifications of nodes. await reads until one contains a text.
func listenAsSystemd(t *testing.T) (await func(want string)) {
	socket := filepath.Join(t.TempDir(), "notify")
	systemd, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { systemd.Close() })
	t.Setenv("NOTIFY_SOCKET", socket)
	return func(want string) {
		t.Helper()
		_ = systemd.SetReadDeadline(time.Now().Add(time.Minute))
		for buffer := make([]byte, 1024); ; {
			size, err := systemd.Read(buffer)
			if err != nil {
				t.Fatalf("it was not told %s: %v", want, err)
			}
			if strings.Contains(string(buffer[:size]), want) {
				return
			}
		}
	}
}

// Systemd is notified of readiness, audio ticks and shutdown.
func TestSystemdIsNotified(t *testing.T) {
	await := listenAsSystemd(t)
	n, err := New(t.Context(), labConfig(t), clockwork.NewRealClock(), hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- n.Run(ctx, io.Discard) }()
	await("READY=1")
	await("WATCHDOG=1")
	stop()
	await("STOPPING=1\nSTATUS=stopping\nEXTEND_TIMEOUT_USEC=80000000")
	if err := <-done; err != nil {
		t.Error(err)
	}
}
