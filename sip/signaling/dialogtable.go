package signaling

import (
	"hash/maphash"
	"maps"
	"slices"
	"sync"
)

// dialogTable finds dialogs by our tag, which is random and unique.
type dialogTable struct {
	mu    sync.Mutex
	byTag map[string]*Dialog
	// byCaller has the incoming calls. A restored call is left out until it is confirmed: its caller may never have received the answer,
	// and then needs a new call.
	byCaller map[callerKey]*Dialog
}

// callerKey is a hash of the caller's half of a dialog's id. The strings would make the index more than twice as large.
type callerKey uint64

var callerSeed = maphash.MakeSeed()

func newCallerKey(callID, tag string) callerKey {
	return callerKey(maphash.Comparable(callerSeed, [2]string{callID, tag}))
}

func newDialogTable() *dialogTable {
	return &dialogTable{byTag: map[string]*Dialog{}, byCaller: map[callerKey]*Dialog{}}
}

// callerKey returns false unless the dialog is an incoming call.
func (d *Dialog) callerKey() (callerKey, bool) {
	if d.state.Initiator || d.apart {
		return 0, false
	}
	return newCallerKey(d.state.CallID, d.state.RemoteTag), true
}

func (t *dialogTable) add(d *Dialog) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.byTag[d.state.LocalTag] = d
	if key, incoming := d.callerKey(); incoming {
		t.byCaller[key] = d
	}
}

// addNew adds a restored dialog, unless one with its tag is there.
func (t *dialogTable) addNew(d *Dialog) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.byTag[d.state.LocalTag] != nil {
		return false
	}
	t.byTag[d.state.LocalTag] = d
	return true
}

func (t *dialogTable) remove(d *Dialog) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.byTag, d.state.LocalTag)
	if key, incoming := d.callerKey(); incoming && t.byCaller[key] == d {
		delete(t.byCaller, key)
	}
}

// ofCaller finds the incoming call that has the Call-ID and the From tag of a request, or returns nil.
func (t *dialogTable) ofCaller(r *request) *Dialog {
	t.mu.Lock()
	defer t.mu.Unlock()
	if d := t.byCaller[newCallerKey(r.callID, r.from.param("tag"))]; d != nil && d.state.CallID == r.callID {
		return d
	}
	return nil
}

func (t *dialogTable) find(callID, localTag string) *Dialog {
	t.mu.Lock()
	defer t.mu.Unlock()
	if d := t.byTag[localTag]; d != nil && d.state.CallID == callID {
		return d
	}
	return nil
}

// tagged finds a call by our tag alone, or returns nil.
func (t *dialogTable) tagged(localTag string) *Dialog {
	t.mu.Lock()
	defer t.mu.Unlock()
	if d := t.byTag[localTag]; d != nil && !d.apart {
		return d
	}
	return nil
}

// uses reports whether any dialog has its peer at a flow.
func (t *dialogTable) uses(f flow) bool {
	return slices.ContainsFunc(t.list(), func(d *Dialog) bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return d.flow == f
	})
}

func (t *dialogTable) size() int {
	t.mu.Lock()
	defer t.mu.Unlock()
	return len(t.byTag)
}

func (t *dialogTable) list() []*Dialog {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Values(t.byTag))
}
