package mixer

const (
	// DefaultSpeakers is the default of Config.MaxSpeakers. More simultaneous speakers are unintelligible.
	DefaultSpeakers = 4
	// crowdFactor times the speaker limit is the number of audible ports above which speakers are selected. Fewer take turns by
	// themselves, and their noise adds at most 9 dB.
	crowdFactor = 2

	holdTicks    = 50   // 1 s of silence frees a speaker's slot
	yieldTicks   = 10   // after 0.2 s of silence another port may take it
	decay        = 0.3  // dB per tick, 15 dB/s, that a silent port's score falls
	louderMargin = 6.0  // dB by which a port must exceed a speaker to replace it
	louderTicks  = 5    // ticks, 0.1 s, for which it must do so
	minScore     = -100 // dBFS
)

// turn is a port's state in speaker selection.
type turn struct {
	sound   bool    // there is sound in this tick
	placed  bool    // it has a slot, and is heard
	talking bool    // reported to watchers as an active speaker
	level   float32 // of the sound in dBFS
	score   float32 // recent level
	quiet   int     // ticks since it last made a sound
	hushed  int     // consecutive inaudible ticks of a phone with silence suppression
	wants   int     // ticks for which it has been clearly louder than a selected speaker
}

// silent returns the state of a port that has made no sound yet.
func silent() turn { return turn{score: minScore, quiet: holdTicks + 1} }

// note updates the state for one tick.
func (t *turn) note() {
	t.score = max(t.score-decay, minScore)
	t.quiet++
	if t.sound {
		t.score, t.quiet = max(t.score, t.level), 0
	}
}

// choose assigns the speaker slots. With at most crowdFactor times n audible ports in all, each has a slot, so that nothing is clipped,
// except ports that suppress silence, which then share an encoding. With more, the n loudest active ports have one. They keep it through
// pauses between words, and lose it only to a clearly louder port or after a second of silence.
func choose(ports []*Port, n, all int) {
	if all <= crowdFactor*n {
		for _, p := range ports {
			p.turn.note()
			p.turn.placed = p.turn.hushed <= yieldTicks
		}
		return
	}
	placed := 0
	var worst *turn
	for _, p := range ports {
		t := &p.turn
		t.note()
		t.placed = t.placed && t.quiet <= holdTicks
		if t.placed {
			placed++
			if worst == nil || t.before(worst) {
				worst = t
			}
		}
	}
	if placed > n { // selection has just begun: drop one at a time
		worst.placed = false
		return
	}
	best := loudestUnplaced(ports)
	for ; placed < n && best != nil; placed++ {
		best.placed, best.wants = true, 0
		best = loudestUnplaced(ports)
	}
	if best == nil || worst == nil {
		return
	}
	if best.score < worst.score+louderMargin {
		best.wants = 0
	} else {
		best.wants++
	}
	if worst.quiet >= yieldTicks || best.wants >= louderTicks {
		worst.placed, best.placed, best.wants = false, true, 0
	}
}

// before reports whether t loses its slot before u: the longer silent one first, then the quieter one.
func (t *turn) before(u *turn) bool {
	silent, other := t.quiet >= yieldTicks, u.quiet >= yieldTicks
	if silent || other {
		return t.quiet > u.quiet
	}
	return t.score < u.score
}

// loudestUnplaced returns the loudest active port without a slot, or nil.
func loudestUnplaced(ports []*Port) *turn {
	var best *turn
	for _, p := range ports {
		if t := &p.turn; t.sound && !t.placed && (best == nil || t.score > best.score) {
			best = t
		}
	}
	return best
}
