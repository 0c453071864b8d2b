package standby

import (
	"cmp"
	"crypto/rand"
	"slices"
	"sync"

	"github.com/conclave-voice/conclave/callflow/call/ownership"
	"github.com/conclave-voice/conclave/cluster/registry"
	"github.com/conclave-voice/conclave/store"
)

const (
	// maxResults are kept at least, and twice as many at most.
	maxResults = registry.MaxDialogs
	// resultsPerPage keeps an answer within the size limit of an RPC.
	resultsPerPage = 4096
)

// result is the outcome of one takeover. Its JSON is the format between nodes, as is that of cursor and page.
type result struct {
	Call  store.CallID `json:"Call"`
	Term  uint64       `json:"Term"` // that the call has if it has moved
	Moved bool         `json:"Moved,omitempty"`
}

// cursor is a position in the results of one run of a node.
type cursor struct {
	Log  string `json:"Log,omitempty"`
	Next int    `json:"Next,omitempty"`
}

type page struct {
	Results []result `json:"Results,omitempty"`
	Cursor  cursor   `json:"Cursor,omitzero"`
	// Open is set if more results follow, or takeovers are under way that the site has not asked for.
	Open bool `json:"Open,omitempty"`
}

// resultLog has the results of this node's takeovers, for the sites that the calls have come from. Any goroutine may use it.
type resultLog struct {
	mu    sync.Mutex
	sites map[string]*siteResults
	index resultIndex
}

type siteResults struct {
	id      string
	dropped int
	list    []result
	open    int
}

// of needs the lock.
func (l *resultLog) of(site string) *siteResults {
	if l.sites == nil {
		l.sites = map[string]*siteResults{}
	}
	if l.sites[site] == nil {
		l.sites[site] = &siteResults{id: rand.Text()}
	}
	return l.sites[site]
}

// hold keeps a site's pages open until release.
func (l *resultLog) hold(site string) (release func()) {
	add := func(n int) {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.of(site).open += n
	}
	add(1)
	return func() { add(-1) }
}

func (l *resultLog) add(site string, r result) {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.of(site)
	s.list = append(s.list, r)
	if len(s.list) > 2*maxResults {
		s.list, s.dropped = slices.Delete(s.list, 0, maxResults), s.dropped+maxResults
	}
	l.index.add(r)
}

// moved reports whether a call has come to this node with a term, or a later one.
func (l *resultLog) moved(id store.CallID, term uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.index.of(id, term-1).Moved
}

func (l *resultLog) since(site string, after cursor) page {
	l.mu.Lock()
	defer l.mu.Unlock()
	s, from := l.of(site), 0
	if after.Log == s.id {
		from = min(max(after.Next-s.dropped, 0), len(s.list))
	}
	to := min(from+resultsPerPage, len(s.list))
	return page{slices.Clone(s.list[from:to]), cursor{s.id, s.dropped + to}, to < len(s.list) || s.open > 0}
}

// resultIndex indexes results by call. The zero value is empty.
type resultIndex struct {
	current, older map[store.CallID]numberedResult
	count          uint64
}

type numberedResult struct {
	result
	number uint64
}

// add ignores a failure at one node if another has succeeded.
func (f *resultIndex) add(r result) {
	if known := cmp.Or(f.current[r.Call], f.older[r.Call]); known.Term > r.Term || known.Term == r.Term && known.Moved {
		return
	}
	if f.current == nil || len(f.current) >= maxResults {
		f.older, f.current = f.current, map[store.CallID]numberedResult{}
	}
	f.count++
	f.current[r.Call] = numberedResult{r, f.count}
}

// of ignores the results from before a call's own term: it has come back since.
func (f *resultIndex) of(id store.CallID, term uint64) ownership.SiteOutcome {
	switch r := cmp.Or(f.current[id], f.older[id]); {
	case r.Term <= term:
		return ownership.SiteOutcome{}
	case r.Moved:
		return ownership.SiteOutcome{Moved: true}
	default:
		return ownership.SiteOutcome{Attempt: r.number}
	}
}
