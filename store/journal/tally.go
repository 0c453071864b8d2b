package journal

// tally counts the records that wait, by key.
type tally map[string]*waiting

// waiting counts the records of a key since it last had none.
type waiting struct {
	added, gone int
	barriers    []barrier // by their counts; at most one for each record
}

// barrier is passed when so many records are gone.
type barrier struct {
	records int
	passed  chan struct{}
}

func (t tally) add(key string) {
	if t[key] == nil {
		t[key] = &waiting{}
	}
	t[key].added++
}

// drop counts one less. A key may be unknown: that of a record that has become unreadable.
func (t tally) drop(key string) {
	w := t[key]
	if w == nil {
		return
	}
	w.gone++
	if len(w.barriers) > 0 && w.barriers[0].records == w.gone {
		close(w.barriers[0].passed)
		w.barriers = w.barriers[1:]
	}
	if w.gone == w.added {
		delete(t, key)
	}
}

// barrier returns a channel that is closed when the records that wait now are gone, whatever comes after them: a busy
// room far from the database always has some. It is nil if none waits.
func (t tally) barrier(key string) <-chan struct{} {
	w := t[key]
	if w == nil {
		return nil
	}
	if n := len(w.barriers); n == 0 || w.barriers[n-1].records < w.added {
		w.barriers = append(w.barriers, barrier{w.added, make(chan struct{})})
	}
	return w.barriers[len(w.barriers)-1].passed
}
