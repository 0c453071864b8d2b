package screening

// Defer runs wait, which delays the judgement of a guess that may be wrong. See Undecided.
func (g *Guard) Defer(who Guesser, wait func()) {
	g.addDeferred(who, 1)
	defer g.addDeferred(who, -1)
	wait()
}

func (g *Guard) addDeferred(who Guesser, n int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, k := range who.keys() {
		g.deferred[k] += n
		if g.deferred[k] == 0 {
			delete(g.deferred, k)
		}
	}
}

// Undecided reports whether deferred guesses may yet lock a guesser out. Its next guess must then wait too, even if it is right.
// Otherwise it could try any number of passwords before the first one counts.
func (g *Guard) Undecided(who Guesser) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, k := range who.keys() {
		failures := g.deferred[k]
		if failures == 0 || !k.Kind.locks() {
			continue
		}
		if e, known := g.keys[k]; known {
			failures += e.Value.(*counter).failures
		}
		if k.Kind == KindCaller || failures > g.config.Limits[k.Kind].Free {
			return true
		}
	}
	return false
}
