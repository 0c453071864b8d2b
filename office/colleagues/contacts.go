package colleagues

import (
	"context"

	"github.com/conclave-voice/conclave/store"
)

type contact struct {
	Name    string `json:"name"`
	Company string `json:"company,omitempty"`
	Number  string `json:"number,omitempty"`
	Mobile  string `json:"mobile,omitempty"`
}

// contacts searches the phone book. It returns none after an error, so that the page still gets its colleagues and its TURN grant.
func (s *Service) contacts(ctx context.Context, customer store.CustomerID, text string) (list []contact) {
	page := store.Page{Limit: maxContacts, Search: store.NewSearch(text)}
	copy(page.Search.Digits[:], s.node.Country.Sought(page.Search.Text))
	found, err := s.users.ListContacts(ctx, store.Scope{CustomerID: customer}, page)
	if err != nil {
		s.node.Logger.Warn("searching contacts failed", "customer", customer, "error", err)
	}
	for _, c := range found {
		list = append(list, contact{c.Name, c.Company, c.Number, c.Mobile})
	}
	return list
}
