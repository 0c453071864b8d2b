package users

import (
	"context"
	"slices"
	"strings"

	"github.com/conclave-voice/conclave/chaos/model"
)

// mobiles are the outside parties that ring with a user.
func (s setup) mobiles() (all []model.Endpoint) {
	for _, e := range s.allUsers() {
		if mobile, has := s.endpoints[e.Mobile]; has {
			all = append(all, mobile)
		}
	}
	return all
}

// setMobiles gives the users their mobiles. With a build that has none, their episodes are left out.
func (s setup) setMobiles(ctx context.Context) error {
	for _, e := range s.allUsers() {
		if _, has := s.endpoints[e.Mobile]; !has {
			continue
		}
		help, err := s.System.Feed(ctx, e.Node, "", "users", "forwarding", "--help")
		if err != nil {
			return err
		}
		if !strings.Contains(help, "--mobile") {
			needsIt := func(story model.Episode) bool { return slices.Contains(story.Parties(), e.Name) }
			s.plan.Episodes = slices.DeleteFunc(slices.Clone(s.plan.Episodes), needsIt)
			continue
		}
		if err := s.Provision(ctx, "users", "forwarding", s.username(e.Name, 0), "--mobile", "+"+s.outsideNumber(e.Mobile)); err != nil {
			return err
		}
	}
	return nil
}
