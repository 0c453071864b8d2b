package sipusers

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/office"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// setOffice applies a user's settings of the phone system. The user has its final name and account. The store checks that the
// extension is free.
func setOffice(ctx context.Context, d *drafts.Draft, u *store.SIPUser, b v1.SIPUserOffice) (err error) {
	old := *u
	if err := setPBX(ctx, d, &u.PBX, b.PBXEdit); err != nil {
		return err
	}
	if err := setRecordCalls(ctx, d, u, b.RecordCalls); err != nil {
		return err
	}
	if b.Extension != nil {
		u.Extension = strings.TrimSpace(*b.Extension)
	}
	if b.PickupGroup != nil {
		u.PickupGroup = strings.TrimSpace(*b.PickupGroup)
		if u.PickupGroup != "" {
			if u.PickupGroup, err = store.CleanName(u.PickupGroup); err != nil {
				return err
			}
		}
	}
	if b.VoiceMail != nil {
		u.VoiceMail = store.Switch(*b.VoiceMail)
		if u.VoiceMail == "default" {
			u.VoiceMail = store.SwitchDefault
		}
	}
	if b.Email != nil {
		u.Email = strings.TrimSpace(*b.Email)
		if u.Email != "" {
			if u.Email, _, err = store.CleanEmail(u.Email); err != nil {
				return err
			}
		}
	}
	if *u == old {
		return nil
	}
	if u.Extension == old.Extension || u.Extension == "" {
		return nil
	}
	return checkExtension(ctx, d, *u)
}

func setRecordCalls(ctx context.Context, d *drafts.Draft, u *store.SIPUser, mode *string) error {
	if mode == nil || store.RecordCalls(*mode) == u.RecordCalls {
		return nil
	}
	switch u.RecordCalls = store.RecordCalls(*mode); u.RecordCalls {
	case "on-demand":
		u.RecordCalls = store.RecordCallsOnDemand
	case store.RecordCallsAlways:
		account, err := d.Account(ctx, store.Scope{}, u.AccountID)
		if err != nil {
			return err
		}
		return office.RecordingGate{Cluster: d.Cluster, Offices: d.Offices}.Check(ctx, account.CustomerID)
	}
	return nil
}

// checkExtension refuses an extension that would hide an emergency number, or that a colleague's user name would hide.
func checkExtension(ctx context.Context, d *drafts.Draft, u store.SIPUser) error {
	if err := office.CheckNotEmergency(d.Country, u.Extension); err != nil || u.Extension == u.LocalName() {
		return err
	}
	own, err := d.Account(ctx, store.Scope{}, u.AccountID)
	if err != nil {
		return err
	}
	namesake, err := lookup.UserFor(ctx, d, u.Realm, own.CustomerID, u.Extension)
	if errors.Is(err, store.ErrNotFound) {
		return nil
	} else if err != nil {
		return err
	}
	other, err := d.Account(ctx, store.Scope{}, namesake.AccountID)
	if err == nil && other.CustomerID == own.CustomerID {
		return refusal.Mark(problem.New(http.StatusConflict,
			"extension %q: it is the name of another SIP user; choose another", u.Extension), "extension", "taken")
	}
	return err
}
