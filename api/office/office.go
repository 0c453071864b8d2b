package office

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/internal/telephone"
	"github.com/conclave-voice/conclave/store"
)

// offices has the handlers of a customer's office settings.
type offices struct {
	emergency emergencySettings
	recording RecordingGate
	store     store.Offices
	country   telephone.Country
}

func registerOffices(s *rest.Server) {
	h := offices{store: s.Store, country: s.Country, recording: RecordingGate{s.Cluster, s.Store}}
	h.emergency = emergencySettings{store: s.Store, cluster: s.Cluster, routes: s.Trunks, country: s.Country, realm: s.Realm, mailer: s.Mail}
	customer := lookup.Finder(s.Store, lookup.Customer)
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/customers/{customer}/office", ID: "get-office", Tag: "Office",
		Summary: "Show a customer's office settings", Access: auth.Reader, Errors: []int{http.StatusNotFound}},
		lookup.WithFound(customer, h.get))
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/customers/{customer}/office", ID: "edit-office", Tag: "Office",
		Summary: "Change a customer's office settings", Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}},
		references.Warn(s, lookup.WithFound(customer, h.edit)))
}

// CheckNotEmergency refuses an extension that users would dial in an emergency.
func CheckNotEmergency(country telephone.Country, extension string) error {
	if country.LocalEmergency(extension) {
		return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"extension %q: it is an emergency number; choose another", extension), "extension", "emergency-number")
	}
	return nil
}

var argumentNames = map[store.Argument]string{
	store.ArgumentNone: "none", store.ArgumentSlot: "slot", store.ArgumentRequired: "required", store.ArgumentOptional: "optional",
}

func officeView(customerName string, o store.Office) v1.Office {
	v := v1.Office{
		CustomerID: string(o.CustomerID), CustomerName: customerName, VoiceMail: o.VoiceMail, SpeedDials: map[string]string{},
		RingSeconds: int(cmp.Or(o.RingTime, store.DefaultRingTime).Seconds()),
		ParkSeconds: int(cmp.Or(o.ParkTime, store.DefaultParkTime).Seconds()),
		Intercom:    o.Intercom, Recording: recordingView(o.Recording),
	}
	v.Emergency = emergencyView(o.Emergency)
	maps.Copy(v.SpeedDials, o.SpeedDials)
	for _, c := range store.FeatureCodes {
		code, custom := o.Code(c.Feature)
		v.Codes = append(v.Codes, v1.FeatureCode{
			Feature: string(c.Feature), Label: c.Label, Code: code, Default: c.Default, Custom: custom, Argument: argumentNames[c.Argument],
		})
	}
	return v
}

// AuditFields returns the settings as the audit trail shows them.
func AuditFields(o store.Office) map[string]string {
	v := officeView("", o)
	v.Codes = nil
	values := rest.FieldsOf(v)
	if o.CallLinkVersion != 0 {
		values["callLinkVersion"] = strconv.Itoa(o.CallLinkVersion)
	}
	for feature, code := range o.Codes {
		values["codes."+string(feature)] = cmp.Or(code, v1.CodeOff)
	}
	return values
}

func (h offices) get(ctx context.Context, c store.Customer, _ *lookup.InCustomer) (*rest.Reply[v1.Office], error) {
	o, err := h.store.Office(ctx, c.ID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return nil, err
	}
	o.CustomerID = c.ID
	return &rest.Reply[v1.Office]{Body: h.emergency.withState(ctx, officeView(c.Name, o), o)}, nil
}

func (h offices) edit(ctx context.Context, c store.Customer, in *struct {
	lookup.InCustomer
	Body v1.OfficeEdit
}) (*rest.Reply[v1.Office], error) {
	rest.SetAuditObject(ctx, store.Object{Kind: "office", ID: string(c.ID), Name: c.Name}, c.ID)
	b := in.Body
	setEmergency, err := h.emergency.prepare(ctx, c.ID, b.Emergency)
	if err != nil {
		return nil, err
	}
	o, err := h.store.EditOffice(ctx, c.ID, func(o *store.Office) error {
		fields.Apply(&o.VoiceMail, b.VoiceMail)
		fields.Apply(&o.Intercom, b.Intercom)
		fields.ApplySeconds(&o.RingTime, b.RingSeconds)
		fields.ApplySeconds(&o.ParkTime, b.ParkSeconds)
		setSpeedDials(o, b.SpeedDials)
		return cmp.Or(setEmergency(&o.Emergency), h.setCodes(o, b.Codes), h.recording.apply(ctx, &o.Recording, b.Recording))
	})
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Office]{Body: h.emergency.withState(ctx, officeView(c.Name, o), o)}, nil
}

func setSpeedDials(o *store.Office, changes map[string]string) {
	if o.SpeedDials == nil {
		o.SpeedDials = map[string]string{}
	}
	for digits, to := range changes {
		o.SpeedDials[digits] = strings.TrimSpace(to)
		if o.SpeedDials[digits] == "" {
			delete(o.SpeedDials, digits)
		}
	}
}

func (h offices) setCodes(o *store.Office, changes map[string]string) error {
	if o.Codes == nil {
		o.Codes = map[store.Feature]string{}
	}
	for _, name := range slices.Sorted(maps.Keys(changes)) {
		feature, code := store.Feature(name), strings.TrimSpace(changes[name])
		_, known := feature.Describe()
		switch {
		case code == v1.CodeDefault && known: // the store refuses an unknown feature, and lists the known ones
			delete(o.Codes, feature)
		case code == v1.CodeOff:
			o.Codes[feature] = ""
		default:
			if h.country.Emergency(code) { // the dial plan refuses those of all countries before it looks for a code
				return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "code %q: it is an emergency number; choose another", code),
					"codes", "emergency-number")
			}
			o.Codes[feature] = code
		}
	}
	return nil
}
