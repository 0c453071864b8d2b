package configfile

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/conclave-voice/conclave/api/configfile/syntax"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// apply makes one attempt. The error is sqlstore.ErrStale if another may succeed. Errors in the files are among the findings.
func (s *session) apply(files v1.Configuration, dryRun bool) error {
	p, ok := s.load(files)
	if !ok {
		return s.ctx.Err()
	}
	excerpt, err := s.excerptFor(p)
	if err == nil {
		err = s.open(excerpt)
	}
	if err != nil {
		return err
	}
	defer s.stage.Close()
	if err := s.rehearse(p); err != nil {
		return err
	}
	if err := s.checkDangling(p); err != nil || len(s.errors) > 0 || dryRun || len(s.report.Changes) == 0 {
		return err
	}
	return s.commit()
}

// excerptFor returns the part of the configuration that a plan can change, or conflict with.
func (s *session) excerptFor(p plan) (e sqlstore.Excerpt, err error) {
	each := func(kind, key string) (texts []string) {
		for _, entry := range p.entries[s.kinds.find(kind, inCluster|inCustomer)] {
			texts = append(texts, entry.given.text(key))
		}
		return texts
	}
	e = sqlstore.Excerpt{
		AllAccounts: p.has(inCluster, tariffsKey, productsKey, "tokens", "holds") || s.prune && p.has(inCluster|inCustomer, numbersKey),
		AllRooms:    p.has(inCluster, numbersKey),
		SharedCodes: p.has(inCustomer, roomsKey),
		Sounds:      p.has(inCustomer, promptsKey),
		Logos:       p.has(inCluster|inCustomer, brandingKey),
		Accounts:    each(accountsKey, "name"),
		Emails:      each(peopleKey, "email"),
		Domains:     slices.DeleteFunc(each(customersKey, "domain"), func(domain string) bool { return domain == "" }),
	}
	if p.has(inCluster, tariffsKey) {
		e.RatesAfter = s.now
	}
	numbers := each(numbersKey, "number")
	for _, group := range p.entries[s.kinds.find(groupsKey, inCustomer)] { // a destination may be another customer's number
		numbers = append(numbers, destinationsOf(group)...)
	}
	for _, number := range numbers {
		e.Numbers = slices.AppendSeq(e.Numbers, s.config.Country.Read(number).Forms())
	}
	for _, user := range p.entries[s.kinds.find(usersKey, inCustomer)] {
		e.Users = append(e.Users, s.userKey(user.given))
		e.PBXHosts = append(e.PBXHosts, pbxHosts(user.given)...)
	}
	e.Customers, err = s.findCustomers(each(customersKey, "name"))
	return e, err
}

// rehearse applies a plan to the stage, and reports the changes.
func (s *session) rehearse(p plan) error {
	if err := s.list(); err != nil {
		return err
	}
	before := &state{all: slices.Clone(s.state.all)}
	s.qualifyUsers(p)
	s.checkRights(p)
	s.match(p)
	s.warnOfKeptValues(p)
	removals := s.removals(p)
	if err := s.reconcile(p, removals); err != nil || len(s.errors) > 0 || s.requests == 0 {
		return err
	}
	if err := s.list(); err != nil {
		return err
	}
	if len(removals) > 0 || s.edited {
		if err := s.settle(p); err != nil || len(s.errors) > 0 {
			return err
		}
		s.checkRemoved(before, p, removals)
	}
	s.compare(before, p)
	s.warnOfSize(p)
	return nil
}

// settle applies a plan a second time, because one change can undo another: a removed user leaves its groups, and a group's new kind
// drops the settings of the old one. Entries that contradict such an effect are refused now, and not by the next apply.
func (s *session) settle(p plan) error {
	made := s.requests
	s.match(p)
	err := s.reconcile(p, nil)
	for i := range s.errors {
		if s.prune {
			s.errors[i].Message += " (with the objects removed that the files lack)"
		}
	}
	if err != nil || s.requests == made {
		return err
	}
	return s.list()
}

// checkRemoved refuses removals that take objects of other lists along, as a carrier does its routes.
func (s *session) checkRemoved(before *state, p plan, removals []*entry) {
	if len(removals) == 0 {
		return
	}
	pruned := map[section]bool{}
	for _, l := range p.lists {
		pruned[section{l.kind.key, (&entry{customer: l.customer}).customerID()}] = true
	}
	for _, o := range before.all {
		if uuid.Validate(o.id) == nil && s.state.byID[o.id] == nil && !pruned[section{o.kind.key, o.customer}] {
			s.fail(removals[0].at, "pruning would also remove the %s %q; to allow that, add the list %s with those that stay",
				o.kind.noun, o.label, o.kind.key)
		}
	}
}

// checkRights reports what the caller cannot even read. The API refuses the changes that the caller may not make.
func (s *session) checkRights(p plan) {
	for _, l := range p.lists {
		if !s.may(l.kind.list) {
			s.fail(l.at, "a token with the role %s cannot configure %s; leave them out, or use an operator's token", s.caller.Role, l.kind.key)
		}
	}
	if s.caller.Administers() {
		return
	}
	for _, e := range p.entries[s.kinds.find(accountsKey, inCustomer)] {
		for _, key := range pricingKeys {
			if _, given := e.given[key]; given {
				delete(e.given, key)
				s.warn(e.positionOf(e.kind.field(key)), "%s: %s is left as it is, because only an operator or a reseller sees it", e, key)
			}
		}
	}
}

func (s *session) warnOfKeptValues(p plan) {
	for _, k := range s.kinds {
		for _, e := range p.entries[k] {
			if e.object != nil && e.object.expired {
				s.warn(e.at, "%s has expired; give it a later time, or delete its entry", e)
			}
			for _, from := range e.sources {
				if f := k.field(from.key); from.text == "" && (f.folder == "" || from.Variable != "") && e.object != nil {
					s.warn(e.positionOf(f), "%s: %s keeps its value, because %s is missing or empty", e, f.key, from)
				}
			}
		}
	}
}

// maxReplayedSounds is about what fits into the largest change that a journal retains.
const maxReplayedSounds = 60 << 20

func (s *session) warnOfSize(p plan) {
	size := 0
	for _, e := range p.entries[s.kinds.find(promptsKey, inCustomer)] {
		if stored := s.state.byLabel[section{promptsKey, e.customerID()}][e.object.label]; stored != nil && len(e.sent) > 0 {
			size += len(stored.values.text("sound"))
		}
	}
	if size > maxReplayedSounds {
		s.warn(syntax.Position{}, "with so many new sounds, this change may be too large to be replayed; apply it again after a database failover")
	}
}

// removals returns the objects to prune. There are none after an error in the files, which may have hidden an entry.
func (s *session) removals(p plan) []*entry {
	listed := map[identity]bool{}
	for k, entries := range p.entries {
		for _, e := range entries {
			if k.repeats && !k.replaces {
				listed[identityOf(k, e.customerName(), e.given)] = true
			}
		}
	}
	unlisted := slices.DeleteFunc(s.unlisted(p), func(e *entry) bool {
		reason := e.object.protected
		if listed[identityOf(e.kind, e.customerName(), e.given)] {
			reason = "several have this name, and the file has fewer; remove the right one by its id"
		}
		if reason != "" && s.prune {
			s.warn(e.at, "%s is not removed: %s", e, reason)
		}
		return reason != ""
	})
	if !s.prune || len(s.errors) > 0 {
		s.report.Unlisted += len(unlisted)
		return nil
	}
	return unlisted
}

// effectTime bounds the effects of a commit. They must not end with the request, because no later apply would repeat them.
const effectTime = 5 * time.Minute

func (s *session) commit() error {
	save := func(ctx context.Context) error { return s.stage.Commit(ctx, s.config.Clock.Now()) }
	if err := s.config.Database.Do(s.ctx, save); err != nil {
		return err
	}
	s.config.Trunks.Fresh()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.ctx), effectTime)
	defer cancel()
	if err := s.effects.Run(ctx); err != nil {
		s.config.Logger.Error("updating the office state after a change of the configuration failed", "who", s.caller.Name, "error", err)
		s.warn(syntax.Position{}, "the changes are saved, but updating mailboxes, forwardings or logins failed: %.300s", err)
	}
	return nil
}
