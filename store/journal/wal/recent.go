package wal

// maxRecent bounds the bodies in a log's memory, in bytes.
const maxRecent = 2 << 20

// recent holds entries with their values until they are read once. A reader that keeps up then needs neither the disk nor a parser.
type recent struct {
	entries map[uint64]Entry
	bytes   int
}

// add keeps an entry if it has a value, and there is room.
func (r *recent) add(e Entry) {
	if e.Value == nil || r.bytes+len(e.Body) > maxRecent {
		return
	}
	if r.entries == nil {
		r.entries = map[uint64]Entry{}
	}
	r.entries[e.Seq] = e
	r.bytes += len(e.Body)
}

func (r *recent) take(seq uint64) (e Entry, found bool) {
	e, found = r.entries[seq]
	delete(r.entries, seq)
	r.bytes -= len(e.Body)
	return e, found
}
