package server

import (
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/media/engine"
)

// When the node refuses new callers, because the audio of the others would suffer.

const (
	// lateShare is the share of ticks in a second that may begin late, or be left out, because
	// there is much audio. Ticks that others have delayed, such as a large API request, do not
	// count: fewer callers would not help.
	lateShare = 0.05
	// After strainedFor seconds in a row above a limit, callers are refused. After calmFor seconds
	// below, they are taken again.
	strainedFor = 2
	calmFor     = 10
	// lostShare is the share of ticks that may be left out before callers hear it. After lostFor
	// such seconds in a row, calls are given away (relief.go).
	lostShare = 0.1
	lostFor   = 2
	// calmShare of the limit counts as calm. So the node does not take the same callers again at
	// once.
	calmShare = 0.8
)

// strain decides by the load of the media engine whether the node can take more callers, before
// the present ones hear that it cannot. It is pure.
type strain struct {
	limit float64 // share of the workers' time, 0 to 1; 0: nobody is refused

	last           engine.Load
	at             time.Time
	strained, calm int // seconds in a row
	lost           int // seconds in a row in which audio is broken
	refusing       bool
	busy           float64 // of the last look
	thrift         thrift
}

// look takes what the engine has done up to now, about once a second. It says whether
// callers are to be refused; why, if that has just begun.
func (s *strain) look(now time.Time, l engine.Load) (refuse bool, why string) {
	before, since := s.last, now.Sub(s.at)
	first := s.at.IsZero()
	s.last, s.at = l, now
	if first || since <= 0 {
		return false, ""
	}
	busy := float64(l.Busy-before.Busy) / float64(since) / float64(max(l.Workers, 1))
	s.busy = busy
	due := float64(l.Ticks-before.Ticks) + float64(l.Skipped-before.Skipped)
	late, lost := 0.0, 0.0
	if due > 0 {
		lost = float64(l.Skipped-before.Skipped) / due
		late = float64(l.Own-before.Own) / due
	}
	if s.lost++; lost <= lostShare {
		s.lost = 0
	}
	if s.limit == 0 {
		return false, ""
	}
	switch {
	case busy > s.limit || late > lateShare:
		s.strained, s.calm = s.strained+1, 0
	case busy < calmShare*s.limit && late <= lateShare/2:
		s.strained, s.calm = 0, s.calm+1
	default: // neither: as it was
		s.strained, s.calm = 0, 0
	}
	switch {
	case !s.refusing && s.strained >= strainedFor:
		s.refusing = true
		return true, fmt.Sprintf("audio takes %.0f %% of the processors' time, and %.0f %% of its ticks are late", 100*busy, 100*late)
	case s.refusing && s.calm >= calmFor:
		s.refusing = false
	}
	return s.refusing, ""
}

// broken says whether callers hear that the node has too little time, and have for long.
func (s *strain) broken() bool { return s.lost >= lostFor }

// ease refuses callers, or takes them again, by what the media engine does.
func (n *Node) ease(s *strain) {
	refuse, why := s.look(n.clock.Now(), n.media.Load())
	n.broken.Store(s.broken())
	if s.thrift.look(s.busy) {
		n.codecs.Economize(s.thrift.on)
		n.logger.Info("Opus follows the load", "saves_time", s.thrift.on)
	}
	if refuse == n.strained.Load() {
		return
	}
	n.strained.Store(refuse)
	if refuse {
		n.logger.Error("new callers are refused: audio would suffer", "because", why, "fix", "add nodes, or give this one more processors")
	} else {
		n.logger.Info("new callers are accepted again")
	}
}

// crowded is how many seats a node that is not well says that it has taken, where it has no
// limit: others are asked first.
const crowded = 1000

// seats is how loaded the node is, as others are told.
func (n *Node) seats() int {
	seats := n.host.Load().Seats
	if n.strained.Load() || n.broken.Load() || n.full.Load() != nil {
		seats = max(seats, n.config.MaxParticipants, crowded)
	}
	return seats
}
