package rooms

import (
	"cmp"
	"context"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/drafts"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// guessing is why a customer may be refused a code.
const guessing = "A customer who hits five codes of other customers within a day is limited to random codes, " +
	"until the time given in the 429 response."

type RoomResource struct {
	store interface {
		lookup.Store
		store.Rooms
	}
	auth *auth.Service
	now  func() time.Time
}

func NewRoomResource(s *rest.Server) RoomResource {
	return RoomResource{store: s.Store, auth: s.Auth, now: s.Now}
}

func registerRooms(s *rest.Server) {
	h, owners := NewRoomResource(s), roomOwners{auth: s.Auth, people: s.Store, drafts: drafts.New(s)}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/rooms", ID: "list-rooms", Tag: "Rooms",
		Summary: "List rooms", Access: auth.Reader}, rest.WithScope(h.ListRooms))
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/rooms", ID: "add-room", Tag: "Rooms",
		Summary: "Add a room", Doc: "Omitted access codes are generated at random. " + guessing,
		Access: auth.Manager, Status: http.StatusCreated, Errors: []int{http.StatusConflict, http.StatusTooManyRequests}},
		references.Warn(s, owners.addRoom))
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/rooms/{room}", ID: "get-room", Tag: "Rooms",
		Summary: "Show a room", Access: auth.Reader, Errors: []int{http.StatusNotFound}}, h.getRoom)
	rest.Register(s, rest.Endpoint{Method: http.MethodPatch, Path: "/rooms/{room}", ID: "edit-room", Tag: "Rooms",
		Summary: "Change a room",
		Doc:     "An active conference keeps its settings; only access codes and the end time apply at once. " + guessing,
		Access:  auth.Manager,
		Errors:  []int{http.StatusNotFound, http.StatusConflict, http.StatusPreconditionFailed, http.StatusTooManyRequests}},
		references.Warn(s, drafts.Handler(drafts.New(s), EditRoom)))
	rest.Register(s, rest.Endpoint{Method: http.MethodDelete, Path: "/rooms/{room}", ID: "remove-room", Tag: "Rooms",
		Summary: "Remove a room", Doc: "Its access codes are released at once; past conferences and usage records are kept. End its conference first.",
		Access: auth.Manager, Errors: []int{http.StatusNotFound, http.StatusConflict}}, h.removeRoom)
	owners.register(s)
	documentKeyActions(s.Huma)
}

// documentKeyActions lists the actions of in-call keys in the OpenAPI document.
func documentKeyActions(api huma.API) {
	var names []string
	for _, a := range store.KeyActions() {
		names = append(names, string(a.Action))
	}
	schemas := api.OpenAPI().Components.Schemas
	for _, body := range []reflect.Type{reflect.TypeFor[v1.NewRoom](), reflect.TypeFor[v1.RoomEdit]()} {
		schemas.Schema(body, false, "").Properties["keys"].Description += ". Actions: " + strings.Join(names, ", ")
	}
}

// View hides moderator codes from callers who may not edit the room.
func View(now time.Time, c auth.Caller) func(store.Room) v1.Room {
	return func(r store.Room) v1.Room {
		view := FullView(r)
		addOccurrences(view.Schedule, r.Schedule, now)
		if !auth.Manager.Allows(c.Role) {
			view.HostCode = ""
			if r.GuestRole == store.RoleModerator {
				view.GuestCode = ""
			}
		}
		return view
	}
}

// FullView converts a room without hiding any field, whatever the caller's role.
func FullView(r store.Room) v1.Room {
	view := fields.RoomView(r)
	view.Schedule = scheduleView(r.Schedule)
	return view
}

// changeRoom applies the settings that are present.
func changeRoom(ctx context.Context, d *drafts.Draft, r *store.Room, settings v1.RoomSettings) error {
	if err := changeSchedule(&r.Schedule, settings.Schedule, d.Now()); err != nil {
		return err
	}
	if settings.Calls != nil {
		r.Calls = nil
		for _, text := range *settings.Calls {
			if d.Country.Emergency(text) {
				return refusal.Mark(problem.New(http.StatusUnprocessableEntity,
					"calls: %s is an emergency number; a room cannot call it", text), "calls", "emergency-number")
			}
			number, err := d.Country.Typed(text)
			if err != nil {
				return refusal.From(problem.New(http.StatusUnprocessableEntity, "calls: %s", err), "calls", err)
			}
			r.Calls = append(r.Calls, number)
		}
	}
	if mode := settings.Captions; mode != nil && *mode == string(store.CaptionsAlways) && r.Captions != store.CaptionsAlways {
		if err := d.CheckRecognition(); err != nil {
			return err
		}
	}
	if err := checkExtendKey(d, settings); err != nil {
		return err
	}
	old := *r
	fields.ApplyRoom(r, settings)
	if auth.CallerOf(ctx).Role.IsEmployee() {
		return checkOwnersChange(old, *r)
	}
	return nil
}

func (h RoomResource) ListRooms(ctx context.Context, scope store.Scope, in *struct {
	rest.Tenant
	rest.ByName
	rest.SearchPaging
	Owner string `query:"owner" maxLength:"254" doc:"Only the rooms of this person: id or e-mail address. For those who manage people"`
}) (*rest.Reply[v1.Page[v1.Room]], error) {
	within, err := narrowToOwner(ctx, h.auth, scope, in.Owner)
	if err != nil {
		return nil, err
	}
	var rows []store.Room
	if in.Name == "" {
		rows, err = h.store.ListRooms(ctx, within, in.Page())
	} else {
		rows, err = h.store.RoomsNamed(ctx, within, in.Name, in.Page())
	}
	if err != nil {
		return nil, err
	}
	out := rest.PageOf(in.Page(), rows, func(r store.Room) string { return string(r.ID) }, View(h.now(), auth.CallerOf(ctx)))
	if scope.Customer() == "" {
		err = lookup.FillLabels(ctx, h.store, out.Body.Items,
			func(r *v1.Room) []lookup.Label { return []lookup.Label{{ID: r.CustomerID, Name: &r.CustomerName}} })
	}
	return out, err
}

// AddRoom validates a new room and adds it to the draft.
func AddRoom(ctx context.Context, d *drafts.Draft, in *struct{ Body v1.NewRoom }) (*rest.Reply[v1.Room], error) {
	if in.Body.Account == "" {
		return nil, problem.New(http.StatusUnprocessableEntity, "the account is missing, which a new room needs")
	}
	a, err := lookup.AccountIn(ctx, d, in.Body.Account)
	if err != nil {
		return nil, err
	}
	r, err := createRoom(ctx, d, a.CustomerID, a.ID, in.Body)
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Room]{Body: View(d.Now(), auth.CallerOf(ctx))(r)}, nil
}

func createRoom(ctx context.Context, d *drafts.Draft, c store.CustomerID, payer store.AccountID,
	want v1.NewRoom) (r store.Room, err error) {
	r, now := fields.RoomDefaults(), d.Now()
	r.ID, r.CustomerID, r.AccountID = store.NewRoomID(), c, payer
	r.HomeSite, r.CreatedAt, r.UpdatedAt = d.Place.Site, now, now
	if r.CodeSpace, err = chooseCodeSpace(ctx, d, want.CodeSpace, c); err != nil {
		return r, err
	}
	if r.Name, err = store.CleanName(want.Name); err != nil {
		return r, err
	}
	if err := changeRoom(ctx, d, &r, want.RoomSettings); err != nil {
		return r, err
	}
	if err := d.ChooseCodes(ctx, auth.CallerOf(ctx).Scope, r, now); err != nil {
		return r, err
	}
	return d.CreateRoom(ctx, r, want.CodeDigits)
}

func (h RoomResource) getRoom(ctx context.Context, in *lookup.InRoom) (*rest.Reply[v1.Room], error) {
	r, err := h.store.Room(ctx, auth.CallerOf(ctx).Scope, in.ID())
	if err != nil {
		return nil, err
	}
	return &rest.Reply[v1.Room]{Body: View(h.now(), auth.CallerOf(ctx))(r)}, nil
}

// EditRoom changes, in the draft, the fields that the request contains.
func EditRoom(ctx context.Context, d *drafts.Draft, in *struct {
	lookup.InRoom
	IfMatch string `header:"If-Match" doc:"The version last read, in quotes"`
	Body    v1.RoomEdit
}) (*rest.Reply[v1.Room], error) {
	expected, err := expectedVersion(in.IfMatch, in.Body.Version)
	if err != nil {
		return nil, err
	}
	if in.Body.Name != nil {
		if *in.Body.Name, err = store.CleanName(*in.Body.Name); err != nil {
			return nil, err
		}
	}
	scope := auth.CallerOf(ctx).Scope
	r, err := d.Room(ctx, scope, in.ID())
	if err != nil {
		return nil, err
	}
	before, ranOver := r.Schedule, r.RunOver
	r.Version = cmp.Or(expected, r.Version)
	fields.Apply(&r.Name, in.Body.Name)
	if err := moveRoom(ctx, d, &r, in.Body.CodeSpace); err != nil {
		return nil, err
	}
	if err := changeRoom(ctx, d, &r, in.Body.RoomSettings); err != nil {
		return nil, err
	}
	r.UpdatedAt = d.Now()
	if in.Body.HostCode != nil || in.Body.GuestCode != nil || in.Body.CodeSpace != nil {
		if err := d.ChooseCodes(ctx, scope, r, r.UpdatedAt); err != nil {
			return nil, err
		}
	}
	if r, err = d.UpdateRoom(ctx, scope, r); err != nil {
		return nil, err
	}
	if !reflect.DeepEqual(before, r.Schedule) || ranOver != r.RunOver {
		d.Rescheduled = append(d.Rescheduled, r)
	}
	return &rest.Reply[v1.Room]{Body: View(d.Now(), auth.CallerOf(ctx))(r)}, nil
}

// expectedVersion returns the version that an edit requires, or 0 for any.
func expectedVersion(ifMatch string, version *int64) (int64, error) {
	expected := int64(0)
	fields.Apply(&expected, version)
	if ifMatch == "" || ifMatch == "*" {
		return expected, nil
	}
	n, err := strconv.ParseInt(strings.Trim(ifMatch, `"`), 10, 64)
	if err != nil || n < 1 || version != nil && n != expected {
		return 0, problem.New(http.StatusUnprocessableEntity,
			"If-Match %s: write the room's version in quotes, and no other version in the body", ifMatch)
	}
	return n, nil
}

func (h RoomResource) removeRoom(ctx context.Context, in *lookup.InRoom) (*rest.Empty, error) {
	return &rest.Empty{}, h.store.DeleteRoom(ctx, auth.CallerOf(ctx).Scope, in.ID())
}

// chooseCodeSpace checks that a code space's numbers lead to the customer's rooms, or selects such a space. Otherwise a customer could
// take codes on another's numbers, and probe which are in use.
func chooseCodeSpace(ctx context.Context, d *drafts.Draft, wanted string, customer store.CustomerID) (string, error) {
	known, err := d.CodeSpaces(ctx, customer, wanted)
	switch {
	case err != nil:
		return "", err
	case len(known) == 0 && (wanted == "" || wanted == store.NoNumber):
		return store.NumberlessSpace(customer), nil
	case len(known) == 0:
		return "", problem.New(http.StatusUnprocessableEntity,
			"codeSpace %q: none of this customer's access numbers has it; list the numbers to check", wanted)
	case len(known) > 1 && !auth.CallerOf(ctx).Role.IsEmployee(): // who cannot list the numbers
		return "", refusal.Mark(problem.New(http.StatusUnprocessableEntity,
			"codeSpace: there are several, such as %s and %s; choose the room's access numbers with codeSpace (--code-space)", known[0],
			known[1]), "codeSpace", "required")
	}
	return slices.Min(known), nil
}

// moveRoom gives a code space to a room that has none.
func moveRoom(ctx context.Context, d *drafts.Draft, r *store.Room, wanted *string) (err error) {
	if wanted == nil || *wanted == r.CodeSpace {
		return nil
	}
	if !r.Numberless() {
		return problem.New(http.StatusUnprocessableEntity, "codeSpace: it cannot be changed once a room has one; create another room")
	}
	r.CodeSpace, err = chooseCodeSpace(ctx, d, *wanted, r.CustomerID)
	return err
}
