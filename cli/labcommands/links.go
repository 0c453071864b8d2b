package labcommands

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// linkFlags select a part of a link's traffic.
type linkFlags struct {
	oneWay bool
	only   string
}

func (f *linkFlags) flags(cmd *cobra.Command) {
	var classes []string
	for _, c := range lab.Classes() {
		classes = append(classes, c.Name)
	}
	cmd.Flags().SortFlags = false
	cmd.Flags().BoolVar(&f.oneWay, "one-way", false, "only the direction from the first site to the second")
	cmd.Flags().StringVar(&f.only, "only", "", "only this `KIND` of traffic: "+strings.Join(classes, ", "))
}

// directions returns the selected directions of links.
func (f *linkFlags) directions(links []wan.Link) (all []wan.Link) {
	for _, l := range links {
		all = append(all, l)
		if !f.oneWay {
			all = append(all, l.Reverse())
		}
	}
	return all
}

func cutCommand(d *directory) *cobra.Command {
	var f linkFlags
	cmd := &cobra.Command{
		Use:   "cut SITE [SITE]",
		Short: "Partition two sites from each other, or one from all others",
		Long: `Drops every packet between two sites, in both directions, until conclave lab heal; packets in
flight are dropped too. The locations db (the database) and public (outside callers) count as sites.`,
		Example: `  conclave lab cut a b
  conclave lab cut a b --one-way       # b does not hear a, a hears b
  conclave lab cut c                   # isolated, from the database too
  conclave lab cut a db
  conclave lab cut a public            # outside callers still reach b
  conclave lab cut a b --only sip`,
		Args: argCount(1, 2, "name two sites, or one that is cut off from all others; conclave lab status lists them"),
		RunE: running(d, func(cmd *cobra.Command, args []string, c *lab.Client) error {
			return f.change(cmd, args, c, "cut", c.Cut)
		}),
	}
	f.flags(cmd)
	return cmd
}

func healCommand(d *directory) *cobra.Command {
	var f linkFlags
	cmd := &cobra.Command{
		Use:   "heal [SITE [SITE]]",
		Short: "Heal all cuts, or those around a site or between two",
		Long: `Removes cuts, including those of a single kind of traffic. Impairments from conclave lab link stay.
The nodes trust a link again only after a hold-down time of 15 s or more.`,
		Example: "  conclave lab heal\n  conclave lab heal a b",
		Args:    argCount(0, 2, "name two sites, one, or none for all cuts"),
		RunE: running(d, func(cmd *cobra.Command, args []string, c *lab.Client) error {
			return f.change(cmd, args, c, "healed", c.Heal)
		}),
	}
	f.flags(cmd)
	return cmd
}

// linkChanger is a command of the lab for one direction.
type linkChanger func(context.Context, lab.LinkChange) error

// change applies a change to all selected directions, and prints it.
func (f *linkFlags) change(cmd *cobra.Command, args []string, c *lab.Client, done string, do linkChanger) error {
	links, err := findLinks(c.State().Plan, args)
	if err != nil {
		return err
	}
	what := ""
	if f.only != "" {
		what = " for " + f.only
	}
	for _, l := range f.directions(links) {
		if err := do(cmd.Context(), lab.LinkChange{Link: l, OneWay: true, Class: f.only}); err != nil {
			return err
		}
		fmt.Fprintf(cmd.OutOrStdout(), "%s: %s%s\n", l, done, what)
	}
	return nil
}

func linkCommand(d *directory) *cobra.Command {
	var f linkFlags
	w := newImpairmentFlags()
	cmd := &cobra.Command{
		Use:   "link SITE SITE",
		Short: "Set or show the delay, loss and other impairments between two sites",
		Long: `Sets the impairments of the link between two sites; those whose flags are not given stay
unchanged. Without flags it shows the link's state. Every value applies to each direction.`,
		Example: `  conclave lab link a b --delay 80ms --jitter 10ms --loss 5%
  conclave lab link a b --one-way --rate 256kbit
  conclave lab link a b --only rtp --reorder 10%
  conclave lab link a b --perfect
  conclave lab link a b`,
		Args: argCount(2, 2, "name two sites; conclave lab status lists them"),
		RunE: running(d, func(cmd *cobra.Command, args []string, c *lab.Client) error { return f.impair(cmd, args, c, w) }),
	}
	w.flags(cmd)
	f.flags(cmd)
	return cmd
}

// impair changes only the parameters whose flags were set, per direction.
func (f *linkFlags) impair(cmd *cobra.Command, args []string, c *lab.Client, w *impairmentFlags) error {
	if w.perfect && w.given(cmd) {
		return errors.New("--perfect removes all impairments: give it alone")
	}
	links, err := findLinks(c.State().Plan, args)
	if err != nil {
		return err
	}
	status, err := c.Status(cmd.Context())
	if err != nil {
		return err
	}
	for _, l := range f.directions(links) {
		change := lab.LinkChange{Link: l, OneWay: true, Class: f.only, Impairment: impairmentOf(status.Links, l, f.only)}
		switch {
		case w.perfect:
			err = c.Clear(cmd.Context(), change)
		case w.given(cmd):
			w.apply(cmd, &change.Impairment)
			err = c.Impair(cmd.Context(), change)
		}
		if err != nil {
			return err
		}
	}
	if status, err = c.Status(cmd.Context()); err != nil {
		return err
	}
	for _, l := range f.directions(links) {
		for _, s := range status.Links {
			if s.Link == l {
				fmt.Fprintf(cmd.OutOrStdout(), "%s: %s\n", l, stateText(s))
			}
		}
	}
	return nil
}

// impairmentOf returns a direction's current impairment for one class of packets, or all.
func impairmentOf(states []wan.State, l wan.Link, class string) wan.Impairment {
	for _, s := range states {
		if s.Link != l {
			continue
		}
		if own, has := s.Classes[class]; has {
			return own
		}
		return s.Impairment
	}
	return wan.Impairment{}
}
