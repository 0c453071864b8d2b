package gossip

import (
	"fmt"
	"maps"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	maxNotes = 256 // queued log entries; further ones are dropped and counted
	// repeatAfter is the interval at which a recurring warning is logged.
	repeatAfter = 30 * time.Second
)

// notes queues log entries from memberlist's callbacks and from under its lock, so that a slow log never slows gossip.
type notes struct {
	queue  chan note
	lost   atomic.Uint64
	quit   chan struct{}
	done   chan struct{} // run has ended
	logger hclog.Logger
	// undecrypted is set by a message with an unknown key; see Gossip.Missing.
	undecrypted atomic.Bool
}

type note struct {
	level hclog.Level
	text  string
	args  []any
}

func startNotes(logger hclog.Logger) *notes {
	n := &notes{queue: make(chan note, maxNotes), quit: make(chan struct{}), done: make(chan struct{}),
		logger: logger}
	go n.run()
	return n
}

// stop logs the queued messages and ends. Messages from memberlist after its shutdown are dropped.
func (n *notes) stop() {
	close(n.quit)
	<-n.done
}

func (n *notes) run() {
	defer close(n.done)
	last := map[string]time.Time{} // when a warning was logged
	for {
		select {
		case e := <-n.queue:
			n.log(e, last)
		case <-n.quit:
			for range len(n.queue) {
				n.log(<-n.queue, last)
			}
			return
		}
	}
}

func (n *notes) log(e note, last map[string]time.Time) {
	if lost := n.lost.Swap(0); lost > 0 {
		n.logger.Warn("gossip log lines were dropped", "lost", lost)
	}
	if e.level < hclog.Warn || !repeated(last, e) {
		n.logger.Log(e.level, e.text, e.args...)
	}
}

// repeated reports whether the note was logged recently.
func repeated(last map[string]time.Time, e note) bool {
	now := time.Now()
	// They are few: the warnings of the last half minute.
	maps.DeleteFunc(last, func(_ string, at time.Time) bool { return now.Sub(at) >= repeatAfter })
	key := fmt.Sprint(e.text, e.args)
	_, found := last[key]
	if !found && len(last) < maxNotes {
		last[key] = now
	}
	return found
}

func (n *notes) put(e note) {
	select {
	case n.queue <- e:
	default:
		n.lost.Add(1)
	}
}

func (n *notes) event(text string, args ...any) { n.put(note{hclog.Info, text, args}) }
func (n *notes) warn(text string, args ...any)  { n.put(note{hclog.Warn, text, args}) }
func (n *notes) debug(text string, args ...any) {
	if n.logger.IsDebug() {
		n.put(note{hclog.Debug, text, args})
	}
}

const decryption = "decrypt"

// advice maps substrings of memberlist's messages to hints for the operator.
var advice = []struct{ part, text string }{
	{`unacceptable label ""`, "data that is no gossip of a cluster arrives at this port: correct the port at its sender"},
	{"unacceptable label", "gossip from another cluster, or from the other pool, arrives at this port: correct the sender's cluster " +
		"name or the port in its seeds"},
	{decryption, "gossip decryption failed: give the sender the cluster's key, or add its key here"},
	{"plaintext", "unencrypted gossip rejected: give the sender the cluster's key"},
	{"ignoring alive message", "node rejected"},
	{"push/pull merge", "joining node rejected"},
	{"queue full", "gossip queue full: this machine is overloaded"},
	{"error accepting", "failed to accept gossip connections: check the open file limit"},
}

// memberlistLog turns memberlist's log lines into notes. Their own wording is for debugging; where the fix is known, a warning names it.
type memberlistLog struct{ notes *notes }

// Write takes one line, "[LEVEL] memberlist: text from=address".
func (l *memberlistLog) Write(line []byte) (int, error) {
	text := strings.TrimSpace(string(line))
	_, text, _ = strings.Cut(text, "memberlist: ")
	for _, a := range advice {
		if strings.Contains(strings.ToLower(text), a.part) {
			if a.part == decryption {
				l.notes.undecrypted.Store(true)
			}
			l.notes.warn(a.text, "detail", withoutPort(text))
			return len(line), nil
		}
	}
	l.notes.debug(text)
	return len(line), nil
}

// withoutPort cuts the port off the sender, which changes with each connection and
// would make every line a new one.
func withoutPort(text string) string {
	before, sender, found := strings.Cut(text, "from=")
	if i := strings.LastIndexByte(sender, ':'); found && i >= 0 {
		return before + "from=" + sender[:i]
	}
	return text
}
