package cli

import (
	"net/http"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/fields"
	"github.com/conclave-voice/conclave/api/v1"
)

func roomsCommand() *cobra.Command {
	return group("rooms", "List and change rooms", `Callers reach a room by its access codes. It belongs to an account, which pays for all
participants. A caller with the moderator code (--moderator-code) is a moderator; any other is a guest.`,
		func(c *connection) []*cobra.Command {
			return append(spreadsheets(c, "rooms", "rooms", "rooms", "  name,account,guest code,moderated\n  Sales,acme-1,445566,yes"),
				listRooms(c), showRoom(c), addRoom(c), editRoom(c), removeRoom(c), roomOwner(c), inviteToRoom(c), linkToRoom(c), callIntoRoom(c))
		})
}

func listRooms(c *connection) *cobra.Command {
	limit, owner := 0, ""
	cmd := &cobra.Command{Use: "list", Short: "List rooms", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := newQuery()
			q.add("owner", owner)
			return table(t.printer, limited[v1.Room](t, "/rooms", q, limit), "ID NAME HOST GUEST MODERATED MAX SITE",
				func(r v1.Room) []any {
					return []any{r.ID, r.Name, r.HostCode, r.GuestCode, r.Moderated, orNone(r.MaxParticipants), r.HomeSite}
				})
		})}
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number of rooms; 0: all")
	cmd.Flags().StringVar(&owner, "owner", "", "only the rooms of this `PERSON`: id or e-mail address")
	return cmd
}

// orNone leaves a limit of 0, which is none, empty.
func orNone(n int) any {
	if n == 0 {
		return ""
	}
	return n
}

func showRoom(c *connection) *cobra.Command {
	return &cobra.Command{Use: "show ROOM", Short: "Show a room, given by id or name", Args: cobra.ExactArgs(1),
		RunE: c.runOn(task.room, func(t task, id string) error {
			r, err := client.Get[v1.Room](t, t.node, client.Path("rooms", id), nil)
			if err != nil {
				return err
			}
			return t.showRoom(r)
		})}
}

func addRoom(c *connection) *cobra.Command {
	var in v1.NewRoom
	cmd := &cobra.Command{Use: "add NAME", Short: "Add a room", Args: cobra.ExactArgs(1),
		Long: "Adds a room. Access codes that are not given are chosen at random from the free ones.",
		Example: `  conclave rooms add "Sales" --account conf1234 --moderated --end-grace 60
  conclave rooms add "Monday round" --account conf1234 --start "2 March 2026, 10:00" --length 45m --repeat weekly`,
		RunE: c.run(func(t task) error {
			in.Name = t.args[0]
			if s := in.Schedule; s != nil && s.Zone == nil {
				s.Zone = localZone()
			}
			var r v1.Room
			if err := client.Send(t, t.node, http.MethodPost, "/rooms", in, &r); err != nil {
				return err
			}
			return t.showRoom(r)
		})}
	addFlags(cmd, fields.Rooms, &in)
	_ = cmd.MarkFlagRequired("account") // the flag is there
	return cmd
}

func editRoom(c *connection) *cobra.Command {
	var edit v1.RoomEdit
	cmd := &cobra.Command{Use: "edit ROOM", Short: "Change a room, given by id or name", Args: cobra.ExactArgs(1),
		Long: "Changes the settings whose flags are given. A running conference keeps the settings that it\nstarted with; new access codes apply at once.",
		Example: `  conclave rooms edit "Demo room" --guest-code 445566 --max-participants 20
  conclave rooms edit Sales --key '*6=mute-self' --key '##=leave'`,
		RunE: c.runOn(task.room, func(t task, id string) error {
			var r v1.Room
			if err := client.Send(t, t.node, http.MethodPatch, client.Path("rooms", id), edit, &r); err != nil {
				return err
			}
			return t.showRoom(r)
		})}
	return editFlags(cmd, fields.Rooms, &edit)
}

func roomOwner(c *connection) *cobra.Command {
	return &cobra.Command{Use: "owner ROOM [PERSON]", Short: "Show who owns a room, or hand it over", Args: cobra.RangeArgs(1, 2),
		Long: `PERSON is an e-mail address, an id, or "" for nobody. The room's recordings and transcripts go with it.`,
		RunE: c.runOn(task.room, func(t task, id string) error {
			path := client.Path("rooms", id, "owner")
			if len(t.args) == 1 {
				return getAndPrint[v1.RoomOwner](t, path)
			}
			return sendAndPrint[v1.RoomOwner](t, http.MethodPut, path, v1.SetRoomOwner{Person: t.args[1]})
		})}
}

func removeRoom(c *connection) *cobra.Command {
	return &cobra.Command{Use: "remove ROOM", Short: "Remove a room, given by id or name", Args: cobra.ExactArgs(1),
		Long: "Removes a room. Its codes are free at once; its past conferences and usage records stay.\nA room in use cannot be removed: end its conference first.",
		RunE: c.runOn(task.room, func(t task, id string) error {
			return t.sendAndReport(http.MethodDelete, client.Path("rooms", id), nil, "removed the room %s", t.args[0])
		})}
}
