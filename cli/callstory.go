package cli

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/api/client"
	v1 "github.com/conclave-voice/conclave/api/v1"
)

func showCall(c *connection) *cobra.Command {
	var sip, steps bool
	cmd := &cobra.Command{Use: "show ID|CALL-ID|USER|NUMBER", Short: "Explain a call: its verdict, legs, audio, charges and steps",
		Args: cobra.ExactArgs(1),
		Long: `Shows a call with all its legs. Name it by the id or the SIP Call-ID of any leg, or by the id of a
usage record, as the ledger shows it. For a SIP user or a number it shows the latest call;
"calls list" finds earlier ones.`,
		Example: `  conclave calls show alice
  conclave calls show "+49 89 123456"
  conclave calls show a84b4c76e66710@192.0.2.7 --sip`,
		RunE: c.run(func(t task) error {
			v, err := findCall(t, t.args[0])
			switch {
			case err != nil:
				return err
			case t.json:
				return t.one(v)
			case v.Story == nil: // from a node of 0.2.0, or not recorded yet
				v.Story = &v1.CallStory{Ladder: v.Ladder}
			}
			if err := printStory(t, *v.Story); err != nil {
				return err
			}
			if sip {
				return printSIP(t, v)
			}
			if !steps || len(v.Story.Legs) == 0 {
				return printLeg(t, v.Call, v.Steps)
			}
			for _, leg := range v.Story.Legs {
				err = errors.Join(err, printLeg(t, leg.Call, leg.Steps))
				fmt.Fprintln(t.w)
			}
			return err
		})}
	cmd.Flags().BoolVar(&sip, "sip", false, "draw the SIP messages of all legs as one ladder diagram")
	cmd.Flags().BoolVar(&steps, "all-steps", false, "list the steps of every leg, and not only of the named one")
	cmd.MarkFlagsMutuallyExclusive("sip", "all-steps")
	return cmd
}

// findCall returns the leg with an id or a usage record, or else the latest that a search finds. A Call-ID may look like an id or a number.
func findCall(t task, text string) (v1.CallTrace, error) {
	get := func(id string) (v1.CallTrace, error) {
		return client.Get[v1.CallTrace](t, t.node, client.Path("calls", id), nil)
	}
	missing := fmt.Errorf("no call of %q was found; give an id, a SIP Call-ID, a user or a number. "+
		"For a phone that cannot call at all, see conclave users registrations", text)
	if text = strings.TrimSpace(text); text == "" {
		return v1.CallTrace{}, missing
	}
	if id, invalid := uuid.Parse(text); invalid == nil {
		v, err := get(id.String())
		if !client.IsNotFound(err) {
			return v, err
		}
		missing = err
		switch record, err := client.Get[v1.XDR](t, t.node, client.Path("xdrs", id.String()), nil); {
		case err == nil && record.CallID != "":
			if v, err = get(record.CallID); !client.IsNotFound(err) {
				return v, err
			}
			fallthrough
		case err == nil:
			return v, fmt.Errorf("the call of this usage record has no trace that you can see; conclave usage-records show %s shows the record", id)
		case !isHidden(err):
			return v, err
		}
	}
	for _, parameter := range []string{"search", "sipCallId"} {
		q := newQuery()
		q.add(parameter, text)
		q.add("newest", "true")
		for leg, err := range limited[v1.Call](t, "/calls", q, 1) {
			if err != nil {
				return v1.CallTrace{}, err
			}
			if leg.RootID != "" { // a node of 0.2.0 ignores the search
				return get(leg.ID)
			}
		}
	}
	return v1.CallTrace{}, missing
}

// isHidden reports whether an error means that an object does not exist, or that the token may not see its kind.
func isHidden(err error) bool {
	refused, is := errors.AsType[*client.Error](err)
	return is && (refused.Status == http.StatusNotFound || refused.Status == http.StatusForbidden)
}

func printStory(t task, s v1.CallStory) error {
	if len(s.Legs) == 0 {
		return nil
	}
	fmt.Fprintln(t.w, plain(s.Verdict))
	for _, note := range s.Notes {
		fmt.Fprintln(t.w, "-", plain(note))
	}
	fmt.Fprintln(t.w)
	err := table(t.printer, each(s.Legs), "LEG PARTY NODE STATUS CAUSE CODEC AUDIO-FROM-IT AUDIO-TO-IT", func(l v1.CallLeg) []any {
		party, from, to := strings.TrimPrefix(l.Party, "the "), audioCell(l.Audio.Inbound), audioCell(l.Audio.Outbound)
		if l.Kind == v1.LegInternal {
			party += " (internal)"
		}
		if l.Kind == v1.LegInternal || l.AnsweredAt.IsZero() {
			from, to = "", ""
		}
		return []any{l.ID, party, l.Node.Node, orNone(l.SIPStatus), l.Cause, l.Audio.Codec, from, to}
	})
	if s.MoreLegs {
		fmt.Fprintln(t.w, "The call has further legs; conclave calls list", s.Legs[0].RootID, "lists them.")
	}
	fmt.Fprintln(t.w)
	err = errors.Join(err, printDialogs(t, s.Legs))
	fmt.Fprintln(t.w)
	return err
}

func audioCell(d v1.AudioDirection) string {
	if d.Score == (v1.Score{}) || d.MissingSeconds > 0 {
		return d.Grade
	}
	return fmt.Sprintf("%s: MOS %.1f, %.0f %% loss", d.Grade, d.Score.MOS, 100*d.Score.Loss)
}

// printDialogs lists the Call-IDs, which a carrier's support asks for.
func printDialogs(t task, legs []v1.CallLeg) error {
	var rows [][]any
	for _, l := range legs {
		dialogs := l.Dialogs
		if len(dialogs) == 0 && l.Kind != v1.LegInternal {
			dialogs = []v1.CallDialog{{SIPCallID: l.SIPCallID, Address: l.Source, Status: l.SIPStatus}}
		}
		for _, d := range dialogs {
			rows = append(rows, []any{l.StartedAt, cmp.Or(d.Carrier, strings.TrimPrefix(l.Party, "the ")), d.Address, orNone(d.Status), d.SIPCallID})
		}
	}
	return table(t.printer, each(rows), "STARTED PEER ADDRESS STATUS CALL-ID", func(row []any) []any { return row })
}

func printSIP(t task, v v1.CallTrace) error {
	err := t.one(v.Call)
	fmt.Fprintln(t.w)
	drawLadder(t.w, v.Story.Ladder)
	return err
}

func printLeg(t task, leg v1.Call, steps []v1.CallStep) error {
	if err := t.one(leg); err != nil {
		return err
	}
	fmt.Fprintln(t.w)
	return table(t.printer, each(steps), "AT STEP OUTCOME DETAIL", func(s v1.CallStep) []any { return []any{s.At, s.Step, s.Outcome, s.Detail} })
}
