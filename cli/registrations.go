package cli

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	"github.com/conclave-voice/conclave/api/v1"
)

func userRegistrations(c *connection) *cobra.Command {
	var unknown bool
	cmd := &cobra.Command{Use: "registrations [USERNAME]", Args: cobra.MaximumNArgs(1),
		Short:   "List when a SIP user's phones have registered, were refused, and went away",
		Long:    "Lists the latest entries of all nodes, from up to 48 hours. Refreshes and repeated refusals are counted in one line.",
		Example: "  conclave users registrations bob\n  conclave users registrations --unknown",
		RunE: c.run(func(t task) error {
			if unknown == (len(t.args) == 1) {
				return errors.New("give either a user name or --unknown")
			}
			path := "/unknown-registrations"
			if !unknown {
				path = client.Path("sip-users", t.args[0], "registrations")
			}
			history, err := client.Get[v1.RegistrationHistory](t, t.node, path, nil)
			if err != nil {
				return err
			}
			if t.json {
				return t.encode(history)
			}
			defer warnOfGaps(t, "attempts to register", history.Silent, history.CompleteSince)
			return table(t.printer, each(history.Items), "TIME EVENT COUNT SINCE USERNAME SOURCE NODE DEVICE WHY",
				func(e v1.RegistrationEvent) []any {
					return []any{e.At, e.Event, e.Count, e.Since, e.Username, e.Transport + " " + e.Source, e.Node.Node, e.Agent, e.Detail}
				})
		})}
	cmd.Flags().BoolVar(&unknown, "unknown", false, "list the attempts with names that no user has; only for operators")
	return cmd
}

// warnOfGaps says what is missing from records that each node keeps for itself.
func warnOfGaps(t task, records string, silent []v1.SilentNode, completeSince time.Time) {
	var warnings []string
	for _, n := range silent {
		warnings = append(warnings, fmt.Sprintf("the %s of node %s are missing: %s", records, n.Node, n.Problem))
	}
	if !completeSince.IsZero() {
		warnings = append(warnings,
			fmt.Sprintf("%s before %s may be missing: a node has kept them only since then", records, clock(completeSince)))
	}
	showWarnings(t.cmd.ErrOrStderr(), warnings)
}

// showUser shows a SIP user with its last refused registration.
func showUser(c *connection, one resource[v1.SIPUser]) *cobra.Command {
	cmd := one.show(c)
	cmd.RunE = one.run(c, func(t task, path string) error {
		user, err := client.Get[v1.SIPUser](t, t.node, path, nil)
		if err != nil {
			return err
		}
		refusal, err := lastRefusal(t, user)
		if err != nil {
			return err
		}
		if !t.json {
			user.Realm = phoneRealm(user)
		}
		return t.one(struct {
			v1.SIPUser
			LastRefusal v1.RegistrationEvent `json:"lastRefusal,omitzero"`
		}{user, refusal})
	})
	return cmd
}

// lastRefusal returns the zero value if there is none, if the node is too old to know, or if the token may not see it.
func lastRefusal(t task, user v1.SIPUser) (last v1.RegistrationEvent, _ error) {
	path := client.Path("sip-users", user.Username, "registrations")
	history, err := client.Get[v1.RegistrationHistory](t, t.node, path, url.Values{"realm": {user.Realm}})
	if isHidden(err) {
		return last, nil
	}
	warnOfGaps(t, "attempts to register", history.Silent, time.Time{})
	if i := slices.IndexFunc(history.Items, func(e v1.RegistrationEvent) bool { return e.Event == "refused" }); i >= 0 {
		last = history.Items[i]
	}
	return last, err
}
