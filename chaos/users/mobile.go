package users

import (
	"context"

	"github.com/conclave-voice/conclave/chaos/admin"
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
		err := s.Provision(ctx, editForwarding(s.username(e.Name, 0), admin.Fields{"mobile": "+" + s.outsideNumber(e.Mobile)}))
		if s.lacks("mobiles", err) {
			s.leaveOut(e.Name)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func editForwarding(username string, f admin.Fields) admin.Request {
	return admin.Patch(admin.Path("/sip-users/%s/forwarding", username), f)
}
