package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/v1"
)

func lobbyCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "lobby CONFERENCE on|off", Short: "Switch the lobby; off admits all who wait", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error {
			state := t.args[1]
			if state != "on" && state != "off" {
				return fmt.Errorf("cannot switch the lobby to %q: give on or off", state)
			}
			return t.control(v1.ConferenceEdit{Lobby: new(state == "on")}, "the lobby of %s is "+state)
		})}
}

func admitCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "admit CONFERENCE PARTICIPANT", Short: "Let a guest in from the lobby", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error { return t.participantEdit(v1.ParticipantEdit{Admit: new(true)}, "admitted %s") })}
}

func denyCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "deny CONFERENCE PARTICIPANT", Short: "Turn a guest in the lobby away", Args: cobra.ExactArgs(2),
		RunE: c.run(func(t task) error { return t.participantEdit(v1.ParticipantEdit{Admit: new(false)}, "turned %s away") })}
}
