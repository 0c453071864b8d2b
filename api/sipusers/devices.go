package sipusers

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/internal/qrcode"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/cluster/membership"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/office/provisioning"
	"github.com/conclave-voice/conclave/store"
)

// deviceResource serves the operations on the phones that set themselves up. Package provisioning serves their URLs.
type deviceResource struct {
	store   backend.Store
	replica backend.Copy
	cluster backend.Cluster
	drafts  drafts.Drafter
	realm   string
	origin  string
}

func registerDevices(s *rest.Server) {
	h := deviceResource{
		store: s.Store, replica: s.Copy, cluster: s.Cluster, drafts: drafts.New(s), realm: s.Realm, origin: s.Phones.DeviceOrigin,
	}
	const all, one = "/sip-users/{username}/devices", "/sip-users/{username}/devices/{device}"
	missing, refused := []int{http.StatusNotFound}, []int{http.StatusNotFound, http.StatusConflict}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/devices", ID: "list-devices", Tag: "Office",
		Summary: "List the devices of all SIP users", Access: auth.Reader}, rest.WithScope(h.list))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: all, ID: "list-user-devices", Tag: "Office",
		Summary: "List a SIP user's devices", Access: auth.Reader, Asks: true, Errors: missing}, h.listOfUser)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: all, ID: "add-device", Tag: "Office",
		Summary: "Add a phone that sets itself up", Doc: "Only this response contains its URL.",
		Access: auth.Manager, Status: http.StatusCreated, Errors: refused}, h.add)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: one, ID: "edit-device", Tag: "Office",
		Summary: "Change a device", Doc: "The phone gets the change when it next fetches its settings.",
		Access: auth.Manager, Errors: refused}, h.edit)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: one + "/url", ID: "reset-device", Tag: "Office",
		Summary: "Generate a new URL and credential for a device", Doc: "Only this response contains the URL. The old ones stop working.",
		Access: auth.Manager, Errors: refused}, h.reset)
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: one, ID: "remove-device", Tag: "Office",
		Summary: "Remove a device, and revoke its URL and credential", Doc: "Active calls are not affected.",
		Access: auth.Manager, Errors: missing}, drafts.Handler(h.drafts, removeDevice))
}

// DeviceView has none of a device's secrets.
func DeviceView(u store.SIPUser, d store.Device) v1.Device {
	v := v1.Device{
		ID: string(d.ID), Name: d.Name, SIPUser: u.Username, AccountID: string(u.AccountID), Vendor: string(d.Vendor), TimeZone: d.TimeZone,
	}
	for _, k := range d.Keys {
		v.Keys = append(v.Keys, k.String())
	}
	if d.Credential.Tag != "" {
		v.Login = u.DeviceLogin(d.Credential.Tag)
	}
	return v
}

// list has the cursor "N:ADDRESS", because a page may end within a user: the next one skips N devices of the user after that address.
func (h deviceResource) list(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	After string `query:"after" maxLength:"310" pattern:"^[0-9]:" doc:"Cursor: the next field of the previous page"`
	Limit int    `query:"limit" minimum:"1" maximum:"1000" default:"100" doc:"Maximum number of items"`
}) (*rest.Reply[v1.Page[v1.Device]], error) {
	count, after, _ := strings.Cut(in.After, ":")
	skip, _ := strconv.Atoi(count) // a digit, or empty
	users, err := h.store.SIPUsersOf(ctx, scope, store.Page{After: after, Limit: in.Limit, WithDevices: true})
	if err != nil {
		return nil, err
	}
	out := &rest.Reply[v1.Page[v1.Device]]{Body: v1.Page[v1.Device]{Items: []v1.Device{}}}
	for _, u := range users {
		for i, list := skip, u.Devices.List(); i < len(list); i++ {
			if len(out.Body.Items) == in.Limit {
				out.Body.Next = fmt.Sprintf("%d:%s", i, after)
				return out, nil
			}
			out.Body.Items = append(out.Body.Items, DeviceView(u, list[i]))
		}
		skip, after = 0, u.Address()
	}
	if len(users) == in.Limit {
		out.Body.Next = "0:" + after
	}
	return out, nil
}

func (h deviceResource) listOfUser(ctx context.Context, in *lookup.InUser) (*rest.Reply[v1.Page[v1.Device]], error) {
	u, _, err := lookup.ReplicatedUser(ctx, h.replica, h.realm, in.Username)
	if err != nil {
		return nil, err
	}
	return rest.Unpaged(u.Devices.List(), func(d store.Device) v1.Device { return DeviceView(u, d) }), nil
}

// InDevice selects a device by the path.
type InDevice struct {
	lookup.InUser
	Device string `path:"device" maxLength:"64" doc:"Its id or name"`
}

func (in InDevice) find(ctx context.Context, d *drafts.Draft) (store.SIPUser, store.Device, error) {
	u, err := visibleUser(ctx, d, d.Realm, "", in.Username)
	if err != nil {
		return u, store.Device{}, err
	}
	list := u.Devices.List()
	i := slices.IndexFunc(list, func(d store.Device) bool { return string(d.ID) == in.Device || strings.EqualFold(d.Name, in.Device) })
	if i < 0 {
		return u, store.Device{}, fmt.Errorf("device %q of %s: %w", in.Device, u.Username, store.ErrNotFound)
	}
	return u, list[i], nil
}

// putDevice adds a device to a user, or replaces the one with its id.
func putDevice(ctx context.Context, d *drafts.Draft, u store.SIPUser, device store.Device) error {
	list := u.Devices.List()
	if i := slices.IndexFunc(list, func(old store.Device) bool { return old.ID == device.ID }); i >= 0 {
		list[i] = device
	} else {
		list = append(list, device)
	}
	u.Devices = store.DevicesOf(list)
	return d.PutSIPUser(ctx, u)
}

type deviceSetupReply struct {
	CacheControl string `header:"Cache-Control"`
	Body         v1.DeviceSetup
}

func (h deviceResource) add(ctx context.Context, in *struct {
	lookup.InUser
	Body v1.NewDevice
}) (*deviceSetupReply, error) {
	device := store.Device{ID: store.NewDeviceID(), Vendor: store.Vendor(in.Body.Vendor)}
	if err := applyDevice(&device, v1.DeviceEdit{Name: &in.Body.Name, DeviceSettings: in.Body.DeviceSettings}); err != nil {
		return nil, err
	}
	if err := h.checkLampKeys(ctx, in.Username, in.Body.Keys); err != nil {
		return nil, err
	}
	return h.issue(ctx, func(ctx context.Context, d *drafts.Draft) (store.SIPUser, store.Device, error) {
		u, err := visibleUser(ctx, d, d.Realm, "", in.Username)
		return u, device, err
	})
}

func (h deviceResource) reset(ctx context.Context, in *InDevice) (*deviceSetupReply, error) {
	return h.issue(ctx, in.find)
}

// issue saves a device with a new credential.
func (h deviceResource) issue(
	ctx context.Context, find func(context.Context, *drafts.Draft) (store.SIPUser, store.Device, error),
) (*deviceSetupReply, error) {
	if h.origin == "" {
		return nil, refusal.Mark(problem.New(http.StatusConflict,
			"devices get their passwords only by HTTPS; the operator must set portal-url to https://…"), "", "devices-need-https")
	}
	if h.cluster.Supports(membership.Devices) != nil { // its error names a node, which is not for customers
		return nil, problem.New(http.StatusConflict, "devices need all nodes upgraded; try again after the upgrade")
	}
	var setup v1.DeviceSetup
	err := h.drafts.Run(ctx, func(ctx context.Context, d *drafts.Draft) error {
		if checkSelfService(ctx, d.CustomerSIPUsers) != nil {
			return refusal.Mark(problem.New(http.StatusForbidden, "customers cannot add devices, or give them new URLs; ask the operator"),
				"", "ask-operator")
		}
		u, device, err := find(ctx, d)
		if err != nil {
			return err
		}
		var path string
		device.Credential, path = provisioning.Issue(u, device.Vendor, GeneratePassword())
		setup = v1.DeviceSetup{Device: DeviceView(u, device), URL: h.origin + path}
		return putDevice(ctx, d, u, device)
	})
	if err == nil && store.Vendor(setup.Vendor) == store.Linphone {
		setup.QR, err = qrcode.Rows(setup.URL)
	}
	return &deviceSetupReply{"no-store", setup}, err
}

type deviceEdit struct {
	InDevice
	Body v1.DeviceEdit
}

func (h deviceResource) edit(ctx context.Context, in *deviceEdit) (*rest.Reply[v1.Device], error) {
	if err := h.checkLampKeys(ctx, in.Username, in.Body.Keys); err != nil {
		return nil, err
	}
	return drafts.Handler(h.drafts, editDevice)(ctx, in)
}

func editDevice(ctx context.Context, d *drafts.Draft, in *deviceEdit) (*rest.Reply[v1.Device], error) {
	u, device, err := in.find(ctx, d)
	if err == nil {
		err = applyDevice(&device, in.Body)
	}
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Device]{Body: DeviceView(u, device)}, putDevice(ctx, d, u, device)
}

func applyDevice(d *store.Device, b v1.DeviceEdit) (err error) {
	if b.TimeZone != nil {
		d.TimeZone = strings.TrimSpace(*b.TimeZone)
	}
	if b.Keys != nil {
		d.Keys = make([]store.LampKey, len(*b.Keys))
		for i, text := range *b.Keys {
			if d.Keys[i], err = store.ParseLampKey(text); err != nil {
				return err
			}
		}
	}
	if b.Name != nil {
		if strings.Trim(*b.Name, ". ") == "" { // a path could not name it
			return refusal.Mark(problem.New(http.StatusUnprocessableEntity, "name: write a word, such as Desk"), "name", "format")
		}
		d.Name, err = store.CleanName(*b.Name)
	}
	return err
}

func removeDevice(ctx context.Context, d *drafts.Draft, in *InDevice) (*rest.Empty, error) {
	u, device, err := in.find(ctx, d)
	if err != nil {
		return nil, err
	}
	u.Devices = store.DevicesOf(slices.DeleteFunc(u.Devices.List(), func(other store.Device) bool { return other.ID == device.ID }))
	return &rest.Empty{}, d.PutSIPUser(ctx, u)
}
