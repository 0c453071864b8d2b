package history

import (
	"cmp"
	"slices"
	"time"

	"github.com/conclave-voice/conclave/store/personal"
)

// pageSize keeps a page within the size limit of an RPC.
const pageSize = 250

// Query selects the entries of an owner, or those of the subject of an export. Its JSON is the format between nodes.
type Query struct {
	Owner   Owner             `json:"owner,omitzero"`
	Subject *personal.Subject `json:"subject,omitempty"`
	KeyOnly bool              `json:"keyOnly,omitempty"` // see Finder.Export
	After   Owner             `json:"after,omitzero"`    // Next of the previous page
}

// Page is a node's answer to a query. Its JSON is the format between nodes.
type Page struct {
	Entries []Entry   `json:"entries"`
	Since   time.Time `json:"since"`         // the node knows nothing of the time before
	Next    Owner     `json:"next,omitzero"` // zero on the last page
}

// ReadAll joins all pages of a query.
func ReadAll(q Query, read func(Query) (Page, error)) (all Page, _ error) {
	for {
		page, err := read(q)
		all.Entries, all.Since, q.After = append(all.Entries, page.Entries...), page.Since, page.Next
		if err != nil || page.Next == (Owner{}) {
			return all, err
		}
	}
}

// Read returns one page. Attempts with unknown names are nobody's, so no subject gets them.
func (l *Log) Read(q Query) Page {
	page, s := Page{Since: l.since}, q.Subject
	if s == nil {
		page.Entries = l.Of(q.Owner)
		return page
	}
	var owners []Owner
	for _, key := range l.keys() {
		if key.compare(q.After) > 0 && s.Reaches(key.Customer, key.Key) {
			owners = append(owners, key.Owner)
		}
	}
	slices.SortFunc(owners, Owner.compare)
	for _, owner := range slices.Compact(owners) {
		for _, e := range l.Of(owner) {
			if s.HasKey(owner.Key) || !q.KeyOnly && s.IsDestination(e.User) { // which leaves out a name that has passed to a colleague
				page.Entries = append(page.Entries, e)
			}
		}
		if len(page.Entries) >= pageSize {
			page.Next = owner
			break
		}
	}
	return page
}

func (o Owner) compare(p Owner) int {
	return cmp.Or(cmp.Compare(o.Customer, p.Customer), cmp.Compare(o.Key, p.Key))
}
