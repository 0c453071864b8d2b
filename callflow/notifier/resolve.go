package notifier

import (
	"context"
)

// resolveAgain moves a user's subscriptions whose target has come to name another resource, as an extension does when its user is
// renamed. A target that is not found is left to the refresh, because the directory may be unreadable.
func (s *Service) resolveAgain(ctx context.Context, c credentials) {
	ctx, cancel := s.node.StoreContext(ctx)
	defer cancel()
	user, err := s.config.Users.SIPUser(ctx, s.config.Realm, c.name)
	if err != nil {
		return
	}
	for _, t := range s.targetsOf(c) {
		if name, found := t.pkg.Resolve(ctx, user, c.customer, t.target); found && name != t.resource {
			s.retarget(t, name)
		}
	}
}

// target is a copy of the fields that a Package needs, which runs without the lock.
type target struct {
	sub              *subscription
	pkg              eventPackage
	target, resource string
}

func (s *Service) targetsOf(c credentials) (all []target) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if user := s.table.subscribers[c]; user != nil {
		for sub := range user.subscriptions {
			all = append(all, target{sub, sub.pkg, sub.Dialog.User(), sub.Resource})
		}
	}
	return all
}

func (s *Service) retarget(t target, resource string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sub := t.sub; sub.phone == nil || sub.ending != "" || sub.Resource != t.resource || !s.stillOwns(sub) {
		return
	}
	r := t.sub.record
	r.Resource = resource
	s.adopt(t.sub.key, r)
}
