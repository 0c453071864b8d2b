package billing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// Journal queues writes on this node's disk, and delivers them to the database as soon as possible, in order for each stay and
// across restarts. Its methods return once the record is on disk.
type Journal interface {
	// RecordStay records that the node promised total to the stay without the database, which has reserved known of it.
	RecordStay(ctx context.Context, p store.Participant, total, known money.Amount) error
	SettleStay(ctx context.Context, x store.XDR) (settled bool, err error)
	RefuseStay(ctx context.Context, p store.Participant) error
	// Charges returns a channel that is closed once the account's currently queued xDRs are delivered; nil if there are none.
	Charges(account store.AccountID) <-chan struct{}
	// Hurry has the queued records delivered without the usual pause.
	Hurry() (done <-chan struct{})
}

// Option configures a Service.
type Option func(*Service)

// WithJournal lets stays begin, continue and end while the database is unavailable, within the offline credit c. Policy.Offline
// then does not apply.
func WithJournal(j Journal, c *Credit) Option {
	return func(s *Service) { s.journal, s.credit = j, c }
}

// journalTime bounds the wait for the disk.
const journalTime = 5 * time.Second

// beginOffline begins the stay on offline credit, with a share of at most the given amount. outage is the database's error.
func (s *Stay) beginOffline(ctx context.Context, most money.Amount, outage error) (err error) {
	service, p := s.service, s.Participant
	shares, err := s.firstShares()
	if err != nil {
		return err
	}
	if p.CalledOut {
		defer func() {
			if err != nil {
				service.calls.remove(s)
			}
		}()
		if err := s.admitOffline(ctx); err != nil {
			return err
		}
	}
	err = ErrOfflineCredit
	for _, amount := range shares {
		if amount > most { // the database has refused it
			continue
		}
		if err = s.borrow(ctx, s.Account, p, amount, 0); err == nil {
			s.meter = service.newMeter(p, amount, s.half)
			service.logger.Warn("stay started on offline credit",
				"participant", p.ID, "account", p.AccountID, "amount", amount, "store", outage)
			return nil
		}
		if !noMoney(err) {
			return errors.Join(outage, err)
		}
	}
	return err
}

// extendOffline raises the reservation to total on offline credit, for the stay to continue as p. A stay gets no credit after the
// database has refused it more money.
func (s *Stay) extendOffline(ctx context.Context, p store.Participant, total money.Amount) error {
	if s.refusal != nil {
		return s.refusal
	}
	account := s.Account
	if now, err := s.service.store.Account(ctx, store.Scope{}, account.ID); err == nil {
		account = now
	}
	if account.Blocked {
		return ErrOfflineCredit
	}
	err := s.borrow(ctx, account, p, total, s.meter.Reserved())
	if err == nil {
		s.meter.Extended(total)
	} else if !noMoney(err) {
		s.service.logger.Error("offline credit refused", "participant", p.ID, "error", err)
		return ErrOfflineCredit
	}
	return err
}

// borrow raises the reservation from had to total, within the offline credit and the daily limit, and writes it to the journal.
func (s *Stay) borrow(ctx context.Context, account store.Account, p store.Participant, total, had money.Amount) error {
	credit := s.service.credit
	if p.Rate.Service.Extra() && total-had > credit.spare(account) {
		return ErrOfflineCredit
	}
	spend := spendOf(p, total) - spendOf(s.Participant, had)
	if spend > 0 {
		left, err := s.service.dailyLeft(ctx, account)
		if err != nil {
			return fmt.Errorf("check the daily limit: %w", err)
		}
		if !credit.spend.take(p, spend, left-s.siteUsage(ctx).Spend) {
			return store.ErrCallsADay
		}
	}
	if !credit.grant(account, p.ID, total, s.known) {
		credit.spend.giveBack(p, spend)
		return credit.lack(account, total-had)
	}
	if err := s.service.journal.RecordStay(ctx, s.holding(p, total), total, s.known); err != nil {
		credit.grant(account, p.ID, had, s.known)
		credit.spend.giveBack(p, spend)
		return err
	}
	s.goneOffline()
	return nil
}

// goneOffline counts a stay once that lives by more than the store has reserved.
func (s *Stay) goneOffline() {
	if !s.offline {
		s.offline = true
		s.service.offline.Add(1)
	}
}

// Offline reports whether the stay uses, or has used, offline credit because the database was unavailable.
func (s *Stay) Offline() bool { return s.offline }

// settle hands over a record: to the journal, or to the settler where there is none or it
// cannot keep it.
func (s *Service) settle(x store.XDR) {
	if s.observer != nil {
		defer s.observer(x)
	}
	if s.journal == nil {
		s.settler.Put(x)
		return
	}
	s.credit.ended(x.ID, store.TotalOf(x))
	ctx, cancel := context.WithTimeout(context.Background(), journalTime)
	defer cancel()
	if _, err := s.journal.SettleStay(ctx, x); err != nil {
		s.logger.Error("journal write failed; the record is queued in memory for the database",
			"participant", x.ID, "account", x.AccountID, "error", err)
		s.settler.Put(x)
	}
}

// refuse ends a stay without an xDR, whether or not the store has begun it, or will.
func (s *Service) refuse(p store.Participant) {
	if s.journal == nil {
		s.settler.refuse(p)
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), journalTime)
	defer cancel()
	if err := s.journal.RefuseStay(ctx, p); err != nil {
		s.logger.Error("journal write failed for a refused stay; the record is queued in memory for the database",
			"participant", p.ID, "account", p.AccountID, "error", err)
		s.settler.refuse(p)
	}
}
