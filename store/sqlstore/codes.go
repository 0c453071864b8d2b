package sqlstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/conclave-voice/conclave/internal/refusal"
	"github.com/conclave-voice/conclave/store"
)

// namedCode is a code that a room names.
type namedCode struct {
	name, code string
	host       bool
}

func namedCodes(r store.Room) []namedCode {
	return slices.DeleteFunc([]namedCode{{"host", r.HostCode, true}, {"guest", r.GuestCode, false}}, func(c namedCode) bool { return c.code == "" })
}

func codeTaken(name, space string) error {
	role := name
	if name == "host" { // the field is hostCode
		role = "moderator"
	}
	return refusal.Mark(
		fmt.Errorf("%w: the %s code is taken in code space %q; choose another, or a random one", store.ErrConflict, role, space),
		name+"Code", "code-taken")
}

func (s *Store) RoomByCode(ctx context.Context, codeSpace, code string) (store.CodeMatch, error) {
	// One statement, so that the room and the role are of the same instant.
	return find(ctx, s, "room by access code", scanMatch, "SELECT "+roomColumns+", "+`(SELECT host FROM room_code WHERE code_space = $1 AND code = $2)
		FROM room WHERE id = (SELECT room_id FROM room_code WHERE code_space = $1 AND code = $2)`, codeSpace, code)
}

func scanMatch(r scanner) (m store.CodeMatch, err error) {
	var host bool
	m.Room, err = scanRoom(r, &host)
	m.Role = m.Room.GuestRole
	if host {
		m.Role = store.RoleModerator
	}
	return m, err
}
