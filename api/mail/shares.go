package mail

import (
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/internal/quota"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

var (
	// ErrQuota means that a customer has used up its daily quota, or its share of the queue.
	ErrQuota = refusal.Mark(errors.New("the customer's e-mail quota is used up"), "", "mail-quota")
	// ErrFull means that too many e-mails of all customers wait.
	ErrFull = errors.New("the e-mail queue is full; try again later")
)

// DefaultPerDay is the default of Config.PerDay.
const DefaultPerDay = 1000

// The queue is counted in slots. An e-mail takes one for each slotSize that it has begun, which also bounds memory.
const (
	slotSize                     = 32 << 10
	operatorSlots                = 1000
	customerSlots, slotsEach     = 3000, 500
	signInSlots, signInSlotsEach = 1000, 100
	alertSlots, alertSlotsEach   = 3000, 1000
)

// Sender says on whose behalf mail is sent. The zero value is the operator, who has no daily quota.
type Sender struct {
	Customer store.CustomerID
	// SignIn marks mail that a person needs to sign in. It goes first, and has room and a quota of its own.
	SignIn bool
	// Emergency marks the notice of an emergency call. It goes before all other mail, and has room of its own. It has alertLimits
	// in place of a daily quota.
	Emergency bool
}

// priority is higher for mail that goes first.
func (s Sender) priority() int {
	switch {
	case s.Emergency:
		return 2
	case s.SignIn:
		return 1
	}
	return 0
}

func (s Sender) hasQuota() bool { return s.Customer != "" && !s.Emergency }

// shares decides whether a sender may queue mail. The Mailer's lock guards it.
type shares struct {
	perDay                              int
	refilled                            map[Sender]time.Time // when a sender has its whole quota again; it refills evenly over a day
	operator, customers, signIn, alerts *quota.Pool[store.CustomerID]
	alertLimits                         alertLimits
}

func newShares(perDay int) shares {
	pool := quota.NewPool[store.CustomerID]
	return shares{perDay: perDay, refilled: map[Sender]time.Time{},
		operator: pool(operatorSlots, operatorSlots), customers: pool(customerSlots, slotsEach), signIn: pool(signInSlots, signInSlotsEach),
		alerts: pool(alertSlots, alertSlotsEach), alertLimits: newAlertLimits()}
}

// take charges a sender an e-mail of a size for each address, all or none. It returns a release for each, to be called when it leaves
// the queue.
func (s *shares) take(sender Sender, to []string, size int, now time.Time) (releases []func(), err error) {
	n := len(to)
	if err := s.checkQuota(sender, n, now); err != nil {
		return nil, err
	}
	for _, address := range to {
		release, err := s.takeSlots(sender, 1+size/slotSize)
		if err == nil {
			releases = append(releases, release)
			if sender.Emergency {
				err = s.alertLimits.take(sender.Customer, address, now)
			}
		}
		if err != nil {
			for _, release := range releases {
				release()
			}
			return nil, err
		}
	}
	if sender.hasQuota() {
		s.refilled[sender] = now.Add(s.debt(sender, now) + time.Duration(n)*s.interval())
	}
	return releases, nil
}

// check is take for one short e-mail, without charging it.
func (s *shares) check(sender Sender, now time.Time) error {
	release, err := s.takeSlots(sender, 1)
	if err != nil {
		return err
	}
	release()
	return s.checkQuota(sender, 1, now)
}

func (s *shares) checkQuota(sender Sender, n int, now time.Time) error {
	if left := int((day - s.debt(sender, now)) / s.interval()); left < n && sender.hasQuota() {
		return fmt.Errorf("%w: %d of %d e-mails a day are left (mail-per-day); try again later", ErrQuota, left, s.perDay)
	}
	return nil
}

const day = 24 * time.Hour

// interval is the time in which a quota grows by one e-mail.
func (s *shares) interval() time.Duration { return day / time.Duration(s.perDay) }

// debt is the time until a sender has its whole quota again.
func (s *shares) debt(sender Sender, now time.Time) time.Duration {
	return max(s.refilled[sender].Sub(now), 0)
}

func (s *shares) takeSlots(sender Sender, n int) (release func(), err error) {
	pool, share := s.customers, slotsEach
	switch {
	case sender.Emergency:
		pool, share = s.alerts, alertSlotsEach
	case sender.SignIn:
		pool, share = s.signIn, signInSlotsEach
	case sender.Customer == "":
		pool = s.operator
	}
	switch release, err = pool.Take(sender.Customer, n); {
	case err == nil:
		return release, nil
	case errors.Is(err, quota.ErrShare) && sender.Customer != "":
		return nil, fmt.Errorf("%w: at most %d of its e-mails may be queued; try again later", ErrQuota, share)
	}
	return nil, ErrFull
}
