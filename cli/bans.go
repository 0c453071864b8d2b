package cli

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

// ban removes a participant, and prints whether the conference will recognize it.
func (t task) ban(id string) error {
	conference, err := t.conference(t.args[0])
	if err != nil {
		return err
	}
	if err := client.Send(t, t.node, http.MethodDelete, client.Path("participants", id)+"?ban=true", nil, nil); err != nil {
		return err
	}
	// The command has succeeded, so a failure to look at its effect is no error.
	state, _ := client.Get[v1.ConferenceState](t, t.node, client.Path("conferences", conference), nil)
	if slices.ContainsFunc(state.Bans, func(b v1.Ban) bool { return b.ParticipantID == id && b.Unrecognizable }) {
		t.done("%s was removed, but has no caller ID of its own and can call again: turn the lobby on", t.args[1])
		return nil
	}
	t.done("%s was removed from %s, and banned until the conference ends", t.args[1], t.args[0])
	return nil
}

func unbanCommand(c *connection) *cobra.Command {
	return &cobra.Command{Use: "unban CONFERENCE PARTICIPANT", Short: "Let a banned participant join again", Args: cobra.ExactArgs(2),
		RunE: c.runOn(task.conference, func(t task, conference string) error {
			id, err := t.bannedParticipant(conference, t.args[1])
			if err != nil {
				return err
			}
			return t.sendAndReport(http.MethodDelete, client.Path("conferences", conference, "bans", id), nil, "%s may join again", t.args[1])
		})}
}

func (t task) bannedParticipant(conference, name string) (string, error) {
	if isID(name) {
		return name, nil
	}
	state, err := client.Get[v1.ConferenceState](t, t.node, client.Path("conferences", conference), nil)
	if err != nil {
		return "", err
	}
	return pick(each(state.Bans), "banned participant", name,
		func(b v1.Ban) string { return b.ParticipantID }, func(b v1.Ban) string { return b.Caller })
}

func printBans(t task, bans []v1.Ban) error {
	if len(bans) == 0 {
		return nil
	}
	fmt.Fprintf(t.w, "\nbans (%d)\n", len(bans))
	return table(t.printer, each(bans), "ID CALLER SINCE RECOGNIZABLE", func(b v1.Ban) []any {
		return []any{b.ParticipantID, b.Caller, b.At, !b.Unrecognizable}
	})
}
