package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

func breakoutCommand(c *connection) *cobra.Command {
	var edit v1.BreakoutEdit
	var timer time.Duration
	var cmd *cobra.Command
	cmd = &cobra.Command{Use: "breakout CONFERENCE ROOMS", Short: "Open breakout rooms, or change their number or timer",
		Args: cobra.ExactArgs(2), Example: "  conclave conferences breakout \"Demo room\" 3 --distribute --for 10m",
		RunE: c.run(func(t task) (err error) {
			if edit.Rooms, err = strconv.Atoi(t.args[1]); err != nil {
				return fmt.Errorf("cannot open %q breakout rooms: give their number", t.args[1])
			}
			if timer != timer.Truncate(time.Second) {
				return errors.New("--for takes whole seconds")
			}
			if cmd.Flags().Changed("for") {
				edit.Seconds = new(int(timer / time.Second))
			}
			return t.commandConference(http.MethodPut, "/breakout", edit, "breakout rooms of %s: "+strconv.Itoa(edit.Rooms))
		})}
	cmd.Flags().BoolVar(&edit.Distribute, "distribute", false, "move the guests of the main room to the emptiest rooms")
	cmd.Flags().DurationVar(&timer, "for", 0, "close the rooms after this `TIME`; 0 removes the timer")
	return cmd
}

func recallCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "recall CONFERENCE", Short: "Close the breakout rooms, and bring everybody back", Args: cobra.ExactArgs(1),
		RunE: c.run(func(t task) error {
			return t.commandConference(http.MethodDelete, "/breakout", nil, "everybody in %s is in the main room")
		})}
}

func moveCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "move CONFERENCE PARTICIPANT NUMBER|main", Short: "Move a participant to a breakout room, or back",
		Args: cobra.ExactArgs(3),
		RunE: c.run(func(t task) error {
			room, err := strconv.Atoi(t.args[2])
			if t.args[2] == "main" || err == nil && room == 0 {
				return t.participantEdit(v1.ParticipantEdit{BreakoutRoom: new(0)}, "%s is in the main room")
			}
			if err != nil {
				return fmt.Errorf("cannot move to %q: give the number of a breakout room, or main", t.args[2])
			}
			return t.participantEdit(v1.ParticipantEdit{BreakoutRoom: &room}, "%s is in breakout room "+strconv.Itoa(room))
		})}
}

func broadcastCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "broadcast CONFERENCE PARTICIPANT on|off", Short: "Let all breakout rooms hear and see a moderator",
		Args: cobra.ExactArgs(3),
		RunE: c.run(func(t task) error {
			state := t.args[2]
			if state != "on" && state != "off" {
				return fmt.Errorf("cannot switch the broadcast to %q: give on or off", state)
			}
			return t.participantEdit(v1.ParticipantEdit{Broadcasting: new(state == "on")}, "the broadcast of %s is "+state)
		})}
}

func languageCommand(c *connection) *cobra.Command {
	interpreter := false
	cmd := &cobra.Command{Use: "language CONFERENCE PARTICIPANT LANGUAGE|floor", Args: cobra.ExactArgs(3),
		Short:   "Set the language channel that a participant hears, or interprets into",
		Example: "  conclave conferences language \"Demo room\" alice es --interpreter",
		RunE: c.run(func(t task) error {
			language, shown := t.args[2], strings.ReplaceAll(t.args[2], "%", "%%")
			done := "%s hears channel " + shown
			if language == "floor" {
				language, done = "", "%s hears the floor"
			} else if interpreter {
				done = "%s interprets into " + shown + " once it has unmuted itself"
			}
			return t.participantEdit(v1.ParticipantEdit{Language: &language, Interpreter: interpreter}, done)
		})}
	cmd.Flags().BoolVar(&interpreter, "interpreter", false, "the participant speaks into the channel")
	return cmd
}

func breakoutRoomOf(m v1.Member) string {
	var words []string
	if m.BreakoutRoom != 0 {
		words = append(words, strconv.Itoa(m.BreakoutRoom))
	}
	if m.Broadcasting {
		words = append(words, "broadcasts")
	}
	if m.NeedsHelp {
		words = append(words, "needs help")
	}
	return cmp.Or(strings.Join(words, ", "), "main")
}

func languageOf(m v1.Member) string {
	if m.Interpreter {
		return m.Language + ", interprets"
	}
	return m.Language
}
