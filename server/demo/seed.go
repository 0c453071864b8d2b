package demo

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/conclave-voice/conclave/sip/screening"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/money"
)

// The demo data of `conclave dev`, as shown in the banner.
const (
	Number      = "18665552637"
	Account     = "conf1234"
	User        = "alice"
	Password    = "wonderland"
	demoSite    = "local"
	demoCarrier = "This machine"
)

// Seed adds the demo data, once. sip is the node's address.
func Seed(ctx context.Context, s store.Store, realm string, sip netip.AddrPort, now time.Time) error {
	return errors.Join(seed(ctx, s, realm, now), seedCarrier(ctx, s, sip), seedCalls(ctx, s))
}

// demoRooms are the rooms of the demo account.
func demoRooms() []store.Room {
	return []store.Room{
		{Name: "Demo room", HostCode: "987654", GuestCode: "123456", Video: true, Captions: store.CaptionsOnDemand},
		{Name: "Board", HostCode: "876543", GuestCode: "234567", Video: true, Moderated: true, EndGrace: 30 * time.Second,
			Captions: store.CaptionsOnDemand},
	}
}

// Users are the SIP users of the demo account. Clients of earlier releases expect 480 for a call to alice, and not a mailbox.
func Users() []store.SIPUser {
	return []store.SIPUser{
		{Username: User, Extension: "101", PickupGroup: "demo", VoiceMail: store.SwitchOff},
		{Username: "bob", Extension: "102", PickupGroup: "demo"},
		{Username: "carol", Extension: "103", PickupGroup: "demo"},
	}
}

// demoGroups are a ring group and a queue of the demo users.
func demoGroups() []store.Group {
	ring := store.GroupSettings{Kind: store.GroupRing, Strategy: store.RingAll, Members: []string{"bob", "carol"}, Fallback: "*99bob"}
	queue := ring
	queue.Kind, queue.Strategy = store.GroupQueue, store.RingLongestIdle
	return []store.Group{{Name: "sales", Extension: "600", GroupSettings: ring}, {Name: "support", Extension: "601", GroupSettings: queue}}
}

// seed inserts the demo data in one transaction, at the first start only, so later changes and removals persist.
func seed(ctx context.Context, s store.Store, realm string, now time.Time) error {
	_, err := s.Once(ctx, "demo data", func(ctx context.Context, tx store.Store) error {
		account, err := seedAccount(ctx, tx, now)
		if err != nil {
			return err
		}
		if err := tx.CreateAccessNumber(ctx, store.AccessNumber{ID: store.NewAccessNumberID(), Number: Number,
			Application: store.ApplicationConference, CodeSpace: Number, Language: "en"}); err != nil {
			return fmt.Errorf("access number: %w", err)
		}
		for _, room := range demoRooms() {
			if err := seedRoom(ctx, tx, room, account, now); err != nil {
				return err
			}
		}
		for _, g := range demoGroups() {
			g.ID, g.CustomerID, g.AccountID, g.CreatedAt = store.NewGroupID(), account.CustomerID, account.ID, now
			if err := tx.PutGroup(ctx, g); err != nil {
				return fmt.Errorf("group %q: %w", g.Name, err)
			}
		}
		return seedCallers(ctx, tx, realm, account)
	})
	if err != nil {
		return fmt.Errorf("create the demo data: %w", err)
	}
	return nil
}

// seedCarrier adds this node as its own carrier, so outbound calls can be tried on one machine. They end in the demo rooms.
func seedCarrier(ctx context.Context, s store.Store, sip netip.AddrPort) error {
	if sip.Addr().IsUnspecified() {
		sip = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), sip.Port())
	}
	_, err := s.Once(ctx, "demo carrier", func(ctx context.Context, tx store.Store) error {
		c := store.Carrier{ID: store.NewCarrierID(), Name: demoCarrier, Address: sip.String(), Transport: "udp"}
		if err := tx.PutCarrier(ctx, c); err != nil {
			return err
		}
		return tx.CreateRoute(ctx, store.Route{ID: store.NewRouteID(), CarrierID: c.ID, Weight: 1})
	})
	if err != nil {
		return fmt.Errorf("create the demo carrier: %w", err)
	}
	return nil
}

// seedCalls lets the demo account call, at a price.
func seedCalls(ctx context.Context, s store.Store) error {
	_, err := s.Once(ctx, "demo calls", func(ctx context.Context, tx store.Store) error {
		a, err := tx.AccountByName(ctx, store.Scope{}, Account)
		if errors.Is(err, store.ErrNotFound) {
			return nil // it was removed
		}
		if err != nil {
			return err
		}
		if _, err := tx.EditAccount(ctx, store.Scope{}, a.ID, store.AccountEdit{Settings: func(a *store.Account) {
			a.Calls.To = []string{store.AnyNumber}
		}}); err != nil {
			return err
		}
		return tx.PutRate(ctx, store.Rate{TariffID: a.TariffID, Service: store.ServiceOutgoing,
			Price: store.Price{PerMinute: money.MustParse("0.05"), First: time.Minute, Next: time.Minute}})
	})
	if err != nil {
		return fmt.Errorf("let the demo account call: %w", err)
	}
	return nil
}

func seedAccount(ctx context.Context, tx store.Store, now time.Time) (store.Account, error) {
	customer := store.Customer{ID: store.NewCustomerID(), Name: "Demo", CreatedAt: now}
	tariff := store.Tariff{ID: store.NewTariffID(), Name: "Demo conferencing", Currency: "USD", FreeWaiting: true}
	account := store.Account{ID: store.NewAccountID(), CustomerID: customer.ID, Name: Account, Currency: "USD",
		TariffID: tariff.ID, Balance: 100 * money.Unit, Calls: store.SafeCallLimits(), CreatedAt: now}
	rate := store.Rate{TariffID: tariff.ID, Service: store.ServiceConferencing,
		Price: store.Price{PerMinute: money.MustParse("0.03"), First: time.Minute, Next: time.Minute}}
	if err := tx.CreateCustomer(ctx, customer); err != nil {
		return account, fmt.Errorf("customer: %w", err)
	}
	if err := tx.CreateTariff(ctx, tariff); err != nil {
		return account, fmt.Errorf("tariff: %w", err)
	}
	if err := tx.PutRate(ctx, rate); err != nil {
		return account, fmt.Errorf("rate: %w", err)
	}
	if err := tx.CreateAccount(ctx, account, "conclave dev"); err != nil {
		return account, fmt.Errorf("account: %w", err)
	}
	return account, nil
}

func seedRoom(ctx context.Context, tx store.Store, room store.Room, account store.Account, now time.Time) error {
	room.ID, room.CustomerID, room.AccountID = store.NewRoomID(), account.CustomerID, account.ID
	room.CodeSpace, room.HomeSite = Number, demoSite
	room.GuestRole, room.EntrySound, room.ExitSound = store.RoleSpeaker, store.SoundTone, store.SoundTone
	room.AnnounceCount, room.Music = true, true
	room.Recording.Mode = store.RecordOnDemand
	room.CreatedAt, room.UpdatedAt = now, now
	if _, err := tx.CreateRoom(ctx, room, len(room.GuestCode)); err != nil {
		return fmt.Errorf("room %q: %w", room.Name, err)
	}
	return nil
}

// seedCallers trusts this machine, and asks everybody else for a password.
func seedCallers(ctx context.Context, tx store.Store, realm string, account store.Account) error {
	rules := []store.CallRule{
		{ID: store.NewRuleID(), Position: 10, Source: netip.MustParsePrefix("127.0.0.0/8"), Action: store.RuleTrust},
		{ID: store.NewRuleID(), Position: 20, Action: store.RuleDigest},
	}
	for _, r := range rules {
		if err := tx.CreateCallRule(ctx, r); err != nil {
			return fmt.Errorf("call-handling rule: %w", err)
		}
	}
	for _, u := range Users() {
		u.ID, u.Realm, u.AccountID, u.CallsOut = store.NewUserID(), realm, account.ID, true
		u.HA1MD5, u.HA1SHA256 = screening.HA1(u.Username, realm, Password)
		if err := tx.PutSIPUser(ctx, u); err != nil {
			return fmt.Errorf("SIP user: %w", err)
		}
	}
	if _, err := tx.EditOffice(ctx, account.CustomerID, func(o *store.Office) error { o.VoiceMail = true; return nil }); err != nil {
		return fmt.Errorf("office: %w", err)
	}
	return nil
}
