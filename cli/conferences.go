package cli

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func conferencesCommand() *cobra.Command {
	return group("conferences", "Show and control conferences",
		`A conference is a room in use, from its first participant to its last. Name it by its id or, while
it is active, by its room's name. Name a participant by id or by caller.`,
		func(c *connection) []*cobra.Command {
			return []*cobra.Command{listConferences(c), showConference(c), conferenceQuality(c), history(c), muteCommand(c, true), muteCommand(c, false),
				listAdHocConferences(c), lobbyCommand(c), admitCommand(c), denyCommand(c), unbanCommand(c), sharingCommand(c), captionsCommand(c),
				breakoutCommand(c), recallCommand(c), moveCommand(c), broadcastCommand(c), languageCommand(c),
				roleCommand(c), talkCommand(c), kick(c), lockCommand(c, true), lockCommand(c, false), extendCommand(c), endCommand(c)}
		})
}

func listConferences(c *connection) *cobra.Command {
	var room string
	var ended bool
	var limit int
	cmd := &cobra.Command{Use: "list", Short: "List active conferences, or all", Args: cobra.NoArgs,
		RunE: c.run(func(t task) error {
			q := newQuery()
			if err := q.addRoom(t, room); err != nil {
				return err
			}
			q.addBool("ended", ended)
			return table(t.printer, limited[v1.Conference](t, "/conferences", q, limit), "ID ROOM KIND SITE NODE STARTED ENDED REASON",
				func(v v1.Conference) []any {
					return []any{v.ID, v.RoomName, v.Kind, v.Focus.Site, v.Focus.Node, v.StartedAt, v.EndedAt, v.EndReason}
				})
		})}
	cmd.Flags().StringVar(&room, "room", "", "only conferences of this `ROOM`: id or name")
	cmd.Flags().BoolVar(&ended, "ended", false, "include ended conferences")
	cmd.Flags().IntVar(&limit, "limit", 0, "maximum number to list; 0: all")
	return cmd
}

func showConference(c *connection) *cobra.Command {
	var at string
	cmd := &cobra.Command{Use: "show CONFERENCE", Short: "Show the participants, and who hears whom", Args: cobra.ExactArgs(1),
		Example: "  conclave conferences show \"Demo room\"\n  conclave conferences show 01a1fc1a-0858-7689-83a4-0260ec6d07a2 --at 2026-03-01T10:15:00Z",
		RunE: c.runOn(task.conference, func(t task, id string) error {
			q := newQuery()
			if err := q.addTime("at", "at", at, ""); err != nil {
				return err
			}
			state, err := client.Get[v1.ConferenceState](t, t.node, client.Path("conferences", id), q.Values)
			if err != nil {
				return err
			}
			return printState(t, state)
		})}
	cmd.Flags().StringVar(&at, "at", "", "show the state at this `TIME`, such as 2026-03-01T10:15:00Z")
	return cmd
}

func printState(t task, state v1.ConferenceState) error {
	if t.json {
		return t.encode(state)
	}
	state.Source = v1.Source{} // printed once, below
	if err := t.one(state); err != nil {
		return err
	}
	if err := printBans(t, state.Bans); err != nil {
		return err
	}
	fmt.Fprintf(t.w, "\nparticipants (%d)\n", len(state.Participants))
	const columns = "ID CALLER ROLE JOINED MUTED HOLD HAND HEARD HEARING TALKING TO LOBBY ROOM LANGUAGE"
	return table(t.printer, each(state.Participants), columns, func(m v1.Member) []any {
		return []any{m.ParticipantID, m.Caller, m.Role, m.JoinedAt, mutedBy(m), m.OnHold, m.HandRaised, m.Heard, m.Hearing, m.Talking,
			m.TalksTo, m.InLobby, breakoutRoomOf(m), languageOf(m)}
	})
}

func mutedBy(m v1.Member) string {
	switch {
	case m.MutedByModerator:
		return "moderator"
	case m.UnmuteRequested:
		return "self, asked to unmute"
	case m.Muted:
		return "self"
	}
	return ""
}

// each iterates over a slice.
func each[T any](items []T) func(func(T, error) bool) {
	return func(yield func(T, error) bool) {
		for _, item := range items {
			if !yield(item, nil) {
				return
			}
		}
	}
}

func history(c *connection) *cobra.Command {
	return &cobra.Command{Use: "history CONFERENCE", Short: "Show the history of a conference", Args: cobra.ExactArgs(1),
		RunE: c.runOn(task.conference, func(t task, id string) error {
			list := client.List[v1.ConferenceEvent](t, t.node, client.Path("conferences", id, "events"), nil)
			return table(t.printer, list, "AT WHAT WHO BY DETAIL", func(e v1.ConferenceEvent) []any {
				return []any{e.At, e.Kind, e.ParticipantID, e.By, string(e.Detail)}
			})
		})}
}

func muteCommand(c *connection, mute bool) *cobra.Command {
	verb, short := "unmute", "Lift a moderator's mute, or ask a self-muted participant to unmute; --all lifts the mute of all"
	if mute {
		verb, short = "mute", "Mute a participant, or with --all everyone but moderators"
	}
	all := false
	cmd := &cobra.Command{Use: verb + " CONFERENCE [PARTICIPANT]", Short: short,
		Args: cobra.RangeArgs(1, 2), Example: fmt.Sprintf("  conclave conferences %[1]s \"Demo room\" alice\n  conclave conferences %[1]s \"Demo room\" --all", verb),
		RunE: c.run(func(t task) error {
			switch {
			case all && len(t.args) == 1:
				return t.control(v1.ConferenceEdit{AllMuted: &mute}, verb+"d all in %s")
			case !all && len(t.args) == 2 && mute:
				return t.participantEdit(v1.ParticipantEdit{Muted: &mute}, "muted %s")
			case !all && len(t.args) == 2:
				return t.unmute()
			}
			return errors.New("name one participant, or give --all")
		})}
	cmd.Flags().BoolVar(&all, "all", false, "everyone but moderators, including those who join later")
	return cmd
}

// unmute lifts a moderator's mute, and prints whether the participant has yet to agree.
func (t task) unmute() error {
	id, err := t.participant(t.args[0], t.args[1])
	if err != nil {
		return err
	}
	if err := client.Send(t, t.node, http.MethodPatch, client.Path("participants", id), v1.ParticipantEdit{Muted: new(false)}, nil); err != nil {
		return err
	}
	// The command has succeeded, so a failure to look at its effect is no error.
	var state v1.ConferenceState
	if conference, err := t.conference(t.args[0]); err == nil {
		state, _ = client.Get[v1.ConferenceState](t, t.node, client.Path("conferences", conference), nil)
	}
	if slices.ContainsFunc(state.Participants, func(m v1.Member) bool { return m.ParticipantID == id && m.Muted }) {
		t.done("asked %s to unmute: only the participant can lift its own mute", t.args[1])
		return nil
	}
	t.done("unmuted %s", t.args[1])
	return nil
}

func lockCommand(c *connection, lock bool) *cobra.Command {
	verb, short := "unlock", "Unlock a conference: everybody with a code can join again"
	if lock {
		verb, short = "lock", "Lock a conference: only moderators can join"
	}
	return &cobra.Command{Use: verb + " CONFERENCE", Short: short, Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error { return t.control(v1.ConferenceEdit{Locked: &lock}, verb+"ed %s") })}
}

func sharingCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "sharing CONFERENCE moderators|everybody", Short: "Choose who may share a screen", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			who := t.args[1]
			if who != "moderators" && who != "everybody" {
				return fmt.Errorf("cannot allow screen sharing to %q: give moderators or everybody", who)
			}
			return t.control(v1.ConferenceEdit{SharingRestricted: new(who == "moderators")}, who+" may share a screen in %s")
		})}
}

// commandConference sends a change to the conference that the first argument names. done has a %s for that name.
func (t task) commandConference(method, subpath string, body any, done string) error {
	id, err := t.conference(t.args[0])
	if err != nil {
		return err
	}
	return t.sendAndReport(method, client.Path("conferences", id)+subpath, body, done, t.args[0])
}

// control changes a conference.
func (t task) control(edit v1.ConferenceEdit, done string) error {
	return t.commandConference(http.MethodPatch, "", edit, done)
}

// participantEdit changes a participant.
func (t task) participantEdit(edit v1.ParticipantEdit, done string) error {
	id, err := t.participant(t.args[0], t.args[1])
	if err != nil {
		return err
	}
	return t.sendAndReport(http.MethodPatch, client.Path("participants", id), edit, done, t.args[1])
}

func roleCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "role CONFERENCE PARTICIPANT moderator|speaker|listen-only", Short: "Give a participant a role", Args: cobra.ExactArgs(3),
		RunE: c.run(func(t task) error {
			return t.participantEdit(v1.ParticipantEdit{Role: &t.args[2]}, "%s is now "+t.args[2])
		})}
}

func talkCommand(c *connection) *cobra.Command {
	to, private := "", false
	cmd := &cobra.Command{Use: "talk CONFERENCE PARTICIPANT", Short: "Let a participant whisper to one other, or talk to all again",
		Args: cobra.ExactArgs(2),
		Example: "  conclave conferences talk \"Demo room\" alice --to bob            # a coach: alice hears all\n" +
			"  conclave conferences talk \"Demo room\" alice --to bob --private  # the two hear nobody else\n" +
			"  conclave conferences talk \"Demo room\" alice                     # to all again",
		RunE: c.run(func(t task) error {
			other, done := "", "%s talks to all"
			switch {
			case to != "":
				id, err := t.participant(t.args[0], to)
				if err != nil {
					return err
				}
				other, done = id, "%s talks to "+strings.ReplaceAll(to, "%", "%%")+" alone"
			case private:
				return errors.New("--private needs --to, the participant to talk to")
			}
			return t.participantEdit(v1.ParticipantEdit{TalksTo: &other, Private: private}, done)
		})}
	cmd.Flags().StringVar(&to, "to", "", "the only `PARTICIPANT` who hears this one")
	cmd.Flags().BoolVar(&private, "private", false, "the two hear nobody else")
	return cmd
}

func kick(c *connection) *cobra.Command {
	ban := false
	cmd := &cobra.Command{Use: "kick CONFERENCE PARTICIPANT", Short: "Remove a participant from a conference", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			id, err := t.participant(t.args[0], t.args[1])
			if err != nil {
				return err
			}
			if ban {
				return t.ban(id)
			}
			return t.sendAndReport(http.MethodDelete, client.Path("participants", id), nil, "%s was removed from %s", t.args[1], t.args[0])
		})}
	cmd.Flags().BoolVar(&ban, "ban", false, "also refuse its browser, personal link, SIP user or caller ID until the conference ends")
	return cmd
}

func endCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "end CONFERENCE", Short: "End a conference and hang up on everybody", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.commandConference(http.MethodPost, "/end", nil, "ended the conference of %s")
		})}
}
