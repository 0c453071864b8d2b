package signaling

import (
	"maps"
	"slices"
	"sync"
)

// dialogTable finds dialogs by our tag, which is random and unique.
type dialogTable struct {
	mu    sync.Mutex
	byTag map[string]*Dialog
	// byCaller has the calls whose INVITE arrived here. A restored call is left out: its caller may never have received the answer, and
	// then needs a new call.
	byCaller map[callerKey]*Dialog
}

// callerKey is the caller's half of a dialog's id.
type callerKey struct{ callID, tag string }

func newDialogTable() *dialogTable {
	return &dialogTable{byTag: map[string]*Dialog{}, byCaller: map[callerKey]*Dialog{}}
}

// callerKey returns false unless the dialog is an incoming call.
func (d *Dialog) callerKey() (callerKey, bool) {
	if d.state.Initiator || d.apart {
		return callerKey{}, false
	}
	return callerKey{d.state.CallID, d.state.RemoteTag}, true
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
	return t.byCaller[callerKey{r.callID, r.from.param("tag")}]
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
