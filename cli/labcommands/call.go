package labcommands

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/endpoint"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/tone"
)

// callFlags are those of `conclave lab call`.
type callFlags struct {
	site, node, code, number, from string
	endpoint                       kindFlag
	tone                           int
	hold                           time.Duration
}

func callCommand(d *directory) *cobra.Command {
	var f callFlags
	cmd := &cobra.Command{
		Use:   "call",
		Short: "Call a room, send a tone, and report the tones heard",
		Long: `Places a call from a site to one of its nodes, enters a code by DTMF and sends a tone, until
Ctrl-C or for the time in --for. Each caller has its own tone, so the tones that it hears are the
other participants of its conference. It reports each tone as it starts and stops, and at the end
how long each tone was heard and how long it was missing.`,
		Example: `  conclave lab call --site a --code 123456
  conclave lab call --site b --code 123456 --tone 700 --for 1m
  conclave lab call --site public --endpoint tls --code 123456
  conclave lab call --site b --node b-2 --code 123456 --tone 0      # says nothing`,
		Args: cobra.NoArgs,
		RunE: running(d, func(cmd *cobra.Command, _ []string, c *lab.Client) error { return f.run(cmd, d, c) }),
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringVar(&f.site, "site", "", "`SITE` of the caller, or public")
	f.endpoint.add(cmd)
	flags.StringVar(&f.code, "code", "", "`DIGITS` of a room's access code; # is sent after them")
	flags.IntVar(&f.tone, "tone", 0, "`HZ` of the caller's tone, 300 to 3400; 0: silence (default: an unused tone)")
	flags.DurationVar(&f.hold, "for", 0, "`TIME` until the caller hangs up; 0: at Ctrl-C")
	flags.StringVar(&f.node, "node", "", "`NODE` to call (default: the site's first ready node)")
	flags.StringVar(&f.number, "number", "", "`NUMBER` to dial (default: the lab's access number)")
	flags.StringVar(&f.from, "from", "", "calling `NUMBER` (default SITE-TONE)")
	return cmd
}

func (f *callFlags) run(cmd *cobra.Command, d *directory, c *lab.Client) error {
	request, err := f.request(cmd, d, c)
	if err != nil {
		return err
	}
	out := cmd.OutOrStdout()
	says := "says nothing"
	if request.Tone > 0 {
		says = fmt.Sprintf("says %d Hz", request.Tone)
	}
	fmt.Fprintf(out, "%s calls %s as %s, keys %s and %s\n", request.Site, request.Node, request.From, request.Keys, says)
	report, err := follow(cmd.Context(), c, request, out)
	if err != nil {
		return fmt.Errorf("call %s from %s: %w", request.Node, request.Site, err)
	}
	summarize(out, report)
	return nil
}

// request is the call that flags want, in a lab that runs.
func (f *callFlags) request(cmd *cobra.Command, d *directory, c *lab.Client) (lab.CallRequest, error) {
	r := lab.CallRequest{ID: rand.Text(), Number: f.number, From: f.from, Keys: strings.TrimSuffix(f.code, "#") + "#", Tone: f.tone, Hold: f.hold}
	has, err := d.read()
	if err != nil {
		return r, err
	}
	switch plan := c.State().Plan; {
	case f.site == "":
		return r, fmt.Errorf("name the caller's site with --site: %s", strings.Join(homes(plan), ", "))
	case f.code == "":
		return r, fmt.Errorf("give an access code with --code: %s", codes(has))
	case f.hold < 0:
		return r, fmt.Errorf("--for %v: a time cannot be negative", f.hold)
	case f.hold == 0:
		r.Hold = math.MaxInt64 // until it is hung up
	}
	site, err := findSite(c.State().Plan, f.site)
	if err != nil {
		return r, err
	}
	node, err := pick(cmd.Context(), c, site, f.endpoint.Kind, f.node)
	if err != nil {
		return r, err
	}
	r.Site, r.Node, r.Endpoint = site.Name, node.Name, f.endpoint.Kind
	if r.Endpoint == endpoint.TLS && c.State().Plan.Certificate == "" {
		return r, errors.New("--endpoint tls needs the lab's certificate: start it without CONCLAVE_SIP_TLS and CONCLAVE_SIP_TLS_CERT")
	}
	r.Number = cmp.Or(r.Number, has.Number)
	calls, err := c.Calls(cmd.Context())
	if err != nil {
		return r, err
	}
	if !cmd.Flags().Changed("tone") {
		r.Tone = freeTone(calls)
	}
	if r.From == "" {
		r.From = fmt.Sprintf("%s-%d", r.Site, r.Tone)
	}
	return r, checkTone(r.Tone, calls)
}

func codes(has provisioned) string {
	var words []string
	for _, r := range has.Rooms {
		words = append(words, fmt.Sprintf("%s (the room of %s)", r.Code, r.Home))
	}
	return strings.Join(words, ", ")
}

// pick is the node that an endpoint at a site calls: the one that is named, or the first of its candidates that is ready.
func pick(ctx context.Context, c *lab.Client, site lab.Site, kind endpoint.Kind, name string) (lab.Node, error) {
	plan := c.State().Plan
	candidates := site.Nodes
	if kind == endpoint.Trunk {
		candidates = plan.TrunkNodes(site.Name)
	} else if site.Name == lab.Public {
		candidates = plan.Nodes()
	}
	if name != "" {
		n, err := findNode(plan, name)
		if err == nil && kind == endpoint.Trunk && !slices.Contains(candidates, n) {
			err = fmt.Errorf("the firewall of the trunk at %s does not allow %s: call %s", site.Name, n.Name, candidates[0].Name)
		}
		return n, err
	}
	if len(candidates) == 0 {
		return lab.Node{}, fmt.Errorf("site %s has no nodes: name one of another site with --node", site.Name)
	}
	status, err := c.Status(ctx)
	if err != nil {
		return lab.Node{}, err
	}
	for _, n := range status.Nodes {
		if n.Ready && slices.Contains(candidates, n.Node) {
			return n.Node, nil
		}
	}
	return lab.Node{}, fmt.Errorf("no node of %[1]s is ready (conclave lab status shows why): start one (conclave lab start %[1]s) "+
		"or name one with --node", candidates[0].Site)
}

// apart is how far tones are from each other at least, so that callers tell them apart.
const apart = 100 // Hz

func checkTone(hz int, calls []lab.CallStatus) error {
	if hz == 0 {
		return nil
	}
	if hz < 300 || hz > 3400 {
		return fmt.Errorf("--tone %d: a phone line carries 300 to 3400 Hz; 0 is silence", hz)
	}
	for _, c := range calls {
		if near(c, hz) {
			return fmt.Errorf("--tone %d: another caller, %s, sends %d Hz, and tones must be at least %d Hz apart: use %d, which is free",
				hz, c.From, c.Tone, apart, freeTone(calls))
		}
	}
	return nil
}

func near(c lab.CallStatus, hz int) bool { return c.Tone > 0 && max(c.Tone-hz, hz-c.Tone) < apart }

// freeTone is one that no call is near to; silence if there is none.
func freeTone(calls []lab.CallStatus) int {
	candidates := []int{}
	for n := range 9 {
		candidates = append(candidates, int(tone.Caller(n)))
	}
	for hz := 300; hz <= 3400; hz += apart {
		candidates = append(candidates, hz)
	}
	i := slices.IndexFunc(candidates, func(hz int) bool {
		return !slices.ContainsFunc(calls, func(c lab.CallStatus) bool { return near(c, hz) })
	})
	if i < 0 {
		return 0
	}
	return candidates[i]
}
