package lab

import (
	"os"
	"strings"
	"sync"
)

// Linux may share the CPUs among sessions first, and only then among their threads (autogroup, in sched(7)). Each process of
// PostgreSQL is a session of its own. A few busy ones would then starve the one session that has all nodes, callers and the WAN.
const (
	autogroup = "/proc/self/autogroup"
	// sessionNice weighs as much as nine other sessions.
	sessionNice = "-10"
)

// weighSession gives this session its share of the CPUs until restore is called. It keeps a weight that was chosen already. Errors
// mean that the kernel has no such groups, or that the lab runs as it would without them.
func weighSession() (restore func()) {
	text, _ := os.ReadFile(autogroup)
	if !strings.HasSuffix(string(text), " nice 0\n") || os.WriteFile(autogroup, []byte(sessionNice), 0) != nil {
		return func() {}
	}
	return sync.OnceFunc(func() { _ = os.WriteFile(autogroup, []byte("0"), 0) })
}
