package browser

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call"
	"github.com/conclave-voice/conclave/callflow/captions"
	"github.com/conclave-voice/conclave/callflow/member"
)

const (
	captionsType = "application/conclave-captions+json"
	// maxCaptions may wait for one page. Beyond that, the oldest are dropped.
	maxCaptions = 32
)

// captioning is the part of self about captions.
type captioning struct {
	Captions    bool `json:"captions,omitempty"`
	CanCaption  bool `json:"canCaption,omitempty"`
	Uncaptioned bool `json:"uncaptioned,omitempty"` // its own speech is refused
}

// captionFeed is the call.Part that pushes captions to a page. They do not wait for the page's updates, which need the focus.
type captionFeed struct {
	call.NopPart
	call        *call.Call
	page        *page
	unsubscribe func()
	busy        bool // an INFO is on its way
	failed      bool // one has failed since the last tick

	mu      sync.Mutex
	waiting []captions.Caption
}

// followCaptions gives the page its feed when its conference first has captions.
func (p *page) followCaptions() {
	c, m := p.call, member.Of(p.call)
	if _, found := call.Find[*captionFeed](c); found || m.State().Captions == nil || m.Participant() == "" {
		return
	}
	f := &captionFeed{call: c, page: p}
	f.unsubscribe = p.service.config.Captions.Subscribe(m.Participant(), f.add)
	c.Attach(f)
}

// add queues a caption in place of its earlier version. Any goroutine may call it.
func (f *captionFeed) add(c captions.Caption) {
	f.mu.Lock()
	f.waiting = withCaption(f.waiting, c)
	f.mu.Unlock()
	f.call.Wake()
}

func withCaption(list []captions.Caption, c captions.Caption) []captions.Caption {
	list = append(slices.DeleteFunc(list, func(old captions.Caption) bool { return old.ID == c.ID }), c)
	return list[max(len(list)-maxCaptions, 0):]
}

func (f *captionFeed) Handle(e call.Event) bool {
	switch e.(type) {
	case call.Tick:
		f.failed = false
	case call.Closing:
		f.unsubscribe()
	}
	return false
}

func (f *captionFeed) Ready() func() {
	if lacksPath(f.call) {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.waiting) == 0 || f.busy || f.failed || !f.call.Active() {
		return nil
	}
	return f.send
}

func (f *captionFeed) send() {
	f.mu.Lock()
	batch := f.waiting
	f.waiting = nil
	f.mu.Unlock()
	c, inform := f.call, f.page.informer()
	f.busy = true
	c.Node.Tasks.Notify(func(ctx context.Context) {
		body, _ := json.Marshal(batch) // cannot fail for this type
		err := inform(ctx, captionsType, body)
		c.Do(func() {
			f.busy, f.failed = false, err != nil
			if f.failed {
				f.putBack(batch)
			}
		})
	})
}

// putBack keeps captions for a page that is reconnecting.
func (f *captionFeed) putBack(batch []captions.Caption) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, c := range f.waiting {
		batch = withCaption(batch, c)
	}
	f.waiting = batch
}
