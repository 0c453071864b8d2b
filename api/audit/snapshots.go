package audit

import (
	"fmt"
	"maps"
	"strings"

	"github.com/conclave-voice/conclave/api/accounts"
	"github.com/conclave-voice/conclave/api/applications"
	"github.com/conclave-voice/conclave/api/carriers"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/numbers"
	"github.com/conclave-voice/conclave/api/office"
	"github.com/conclave-voice/conclave/api/people"
	"github.com/conclave-voice/conclave/api/personaldata"
	"github.com/conclave-voice/conclave/api/phonebook"
	"github.com/conclave-voice/conclave/api/pricing"
	"github.com/conclave-voice/conclave/api/prompts"
	"github.com/conclave-voice/conclave/api/recordings"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/rooms"
	"github.com/conclave-voice/conclave/api/sipusers"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/personal"
)

// Snapshot is the [rest.Snapshotter] for all stored objects.
func Snapshot(v any, parent store.Object, owner store.CustomerID) rest.AuditSnapshot {
	named := func(kind, id, name string, owner store.CustomerID, view any) rest.AuditSnapshot {
		return rest.AuditSnapshot{Object: store.Object{Kind: kind, ID: id, Name: name}, Owner: owner, Fields: rest.FieldsOf(view)}
	}
	switch v := v.(type) {
	case store.Customer:
		return named("customer", string(v.ID), v.Name, v.ID, accounts.CustomerView(v))
	case store.Account:
		return named("account", string(v.ID), v.Name, v.CustomerID, fields.AccountView(v))
	case store.LedgerEntry:
		return rest.AuditSnapshot{Object: parent, Owner: owner,
			Fields: map[string]string{"amount": v.Amount.String(), "balance": v.Balance.String(), "reason": v.Reason}}
	case store.Tariff:
		return named("tariff", string(v.ID), v.Name, "", pricing.TariffView(v))
	case store.Rate:
		return rest.AuditSnapshot{Object: parent, Fields: rest.FieldsOf(pricing.RateView("")(v)), Key: []string{"service", "prefix", "from"}}
	case store.RateList:
		return rest.AuditSnapshot{Object: parent, Fields: map[string]string{"rates": fmt.Sprint(len(v)), "service": string(v[0].Service),
			"prefixes": v[0].Prefix + " … " + v[len(v)-1].Prefix}}
	case store.Product:
		p := named("product", string(v.ID), v.Name, "", nil)
		p.Fields = map[string]string{"name": v.Name, "currency": v.Currency}
		for _, s := range v.Services {
			p.Fields[strings.TrimSpace(string(s.Service)+" "+s.Prefix)] = string(s.TariffID)
		}
		return p
	case store.Carrier:
		p := named("carrier", string(v.ID), v.Name, "", carriers.View(v))
		p.Fields["password"] = v.Password
		return p
	case store.CallbackPhone:
		p := named("callback", v.Number, v.Number, v.CustomerID, carriers.CallbackView(v))
		p.Fields["pin"] = v.PIN
		return p
	case store.Program:
		p := named("application", string(v.ID), v.Name, v.CustomerID, applications.FullView(v))
		p.Fields["secret"] = v.Secret
		return p
	case store.Route:
		return named("route", string(v.ID), "", "", carriers.RouteView(v, ""))
	case store.AccessNumber:
		return named("number", string(v.ID), v.Number, v.CustomerID, numbers.View(v))
	case store.CallRule:
		return named("call-rule", string(v.ID), "", "", carriers.RuleView(v))
	case store.Contact:
		p := named("contact", string(v.ID), v.Name, v.CustomerID, phonebook.ContactView(v))
		p.Key = []string{"number", "mobile"} // an erasure finds the entry by these
		return p
	case store.BlockedCaller:
		p := named("blocked-caller", string(v.ID), v.Number, v.CustomerID, phonebook.BlockedCallerView(v))
		p.Key = []string{"number"}
		return p
	case store.CallLink:
		return named("call-link", string(v.ID), v.To, v.CustomerID, numbers.CallLinkView(v))
	case store.OwnedUser:
		if fault.Planted(fault.UserChangesHidden) {
			v.CustomerID = ""
		}
		p := named("sip-user", v.Username+"@"+v.Realm, v.Username, v.CustomerID, nil)
		p.Fields = map[string]string{"accountId": string(v.AccountID), "password": v.HA1MD5, "callsOut": fmt.Sprint(v.CallsOut),
			"username": v.Username, "name": v.Name, "number": v.Number, "extension": v.Extension, "pickupGroup": v.PickupGroup,
			"voiceMail": string(v.VoiceMail), "email": v.Email, "recordCalls": string(v.RecordCalls)}
		maps.Copy(p.Fields, rest.FieldsOf(sipusers.PBXView(v.PBX)))
		for _, d := range v.Devices.List() {
			for name, value := range rest.FieldsOf(sipusers.DeviceView(v.SIPUser, d)) {
				if name != "id" && name != "sipUser" && name != "accountId" {
					p.Fields["devices."+string(d.ID)+"."+name] = value
				}
			}
		}
		return p
	case store.Group:
		return named("group", string(v.ID), v.Name, v.CustomerID, office.GroupView(v))
	case store.Office:
		return rest.AuditSnapshot{Object: parent, Owner: v.CustomerID, Fields: office.AuditFields(v)}
	case store.Brand:
		return rest.AuditSnapshot{Object: parent, Owner: v.CustomerID, Fields: rest.FieldsOf(accounts.BrandingView("", v))}
	case store.Periods:
		return rest.AuditSnapshot{Object: parent, Owner: v.CustomerID, Fields: rest.FieldsOf(personaldata.PeriodsView(v))}
	case store.Hold:
		return named(personal.HoldKind, string(v.ID), v.Number(), "", personaldata.HoldView(v, ""))
	case store.Person:
		p := named("person", string(v.ID), v.Name, v.CustomerID, people.View(v))
		delete(p.Fields, "hasPassword")
		delete(p.Fields, "hasProvider")
		p.Fields["password"], p.Fields["link.secret"] = v.Password, v.Link
		p.Fields["sipUserId"] = v.UserKey
		p.Fields["identity"] = strings.TrimSpace(v.Identity.Issuer + " " + v.Identity.Subject)
		if n := len(v.RecoveryCodes); n > 0 {
			p.Fields["recoveryCodes"] = fmt.Sprint(n)
		}
		return p
	case store.APIToken:
		if v.PersonID != "" {
			return rest.AuditSnapshot{Object: store.Object{Kind: "person", ID: string(v.PersonID), Name: v.Name}, Owner: v.CustomerID,
				Fields: map[string]string{"device": v.Device}}
		}
		return named("token", string(v.ID), v.Name, v.CustomerID, people.TokenView(v))
	case store.Room:
		return named("room", string(v.ID), v.Name, v.CustomerID, rooms.FullView(v))
	case store.Ownership:
		return named("room", string(v.Room.ID), v.Room.Name, v.Room.CustomerID, map[string]store.PersonID{"ownerId": v.Owner})
	case store.Webhook:
		p := named("webhook", string(v.ID), v.Destination(), v.CustomerID, applications.FullWebhookView(v))
		p.Fields["url"], p.Fields["secret"] = v.Destination(), v.Secret // some receivers want a key in the path
		return p
	case store.PushGateway:
		p := named("push-gateway", string(v.ID), string(v.ID), "", sipusers.PushGatewayView(v))
		p.Fields["secret"] = v.Secret
		return p
	case store.Prompt:
		return named("prompt", string(v.ID), v.Name, v.CustomerID, prompts.View(v))
	case store.Recording:
		return named("recording", string(v.ID), v.RoomName, v.CustomerID, recordings.View(v))
	case store.RecordingLink:
		return named("recording-link", string(v.ID), "", v.CustomerID, recordings.RecordingLinkView(v))
	case store.Transcript:
		return named("transcript", string(v.ID), v.RoomName, v.CustomerID, recordings.TranscriptView(v))
	}
	return rest.AuditSnapshot{}
}
