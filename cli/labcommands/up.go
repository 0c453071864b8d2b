package labcommands

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"

	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/netns"
	"github.com/conclave-voice/conclave/testenv/postgres/server"
	"github.com/conclave-voice/conclave/testenv/wan"
)

// upFlags are those of `conclave lab up`.
type upFlags struct {
	sites, nodes, store, replica, logLevel               string
	delay                                                time.Duration
	background, detached, serviceAddresses, standbySites bool
	cockroach                                            bool
}

func upCommand(d *directory) *cobra.Command {
	var f upFlags
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Start a lab, with a room at each site",
		Long: `Starts the network, PostgreSQL and the nodes of all sites, and provisions a customer, a funded
account, an access number, and one room homed at each site. It prints the access codes and the
next steps, and runs until Ctrl-C or conclave lab down; with --background it returns once
everything is ready.

A node takes about 80 MB of memory. A site of one node has no fault tolerance of its own; a site
of three survives the loss of any one node.`,
		Example: `  conclave lab up
  conclave lab up --sites 2 --nodes 1 --background
  conclave lab up --sites munich,paris --nodes 3,1 --delay 40ms
  conclave lab up --sites 2 --replica b
  conclave lab up --store postgresql://me:secret@127.0.0.1/postgres`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return f.run(cmd, d) },
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.StringVar(&f.sites, "sites", "3", "number of `SITES`, or their names: munich,paris")
	flags.StringVar(&f.nodes, "nodes", "3", "number of `NODES` at every site, or one number for each: 3,1")
	flags.DurationVar(&f.delay, "delay", 20*time.Millisecond, "one-way delay (`TIME`) between any two sites; conclave lab link changes it")
	flags.StringVar(&f.store, "store", "", "`URL` of an existing PostgreSQL server; the lab creates its own database there, and "+
		"drops it at the end")
	flags.StringVar(&f.replica, "replica", "", "`SITE` that gets a streaming replica of the database; see conclave lab database")
	flags.BoolVar(&f.cockroach, "cockroachdb-model", false, "have PostgreSQL lock and restart transactions as CockroachDB's manual says")
	flags.BoolVar(&f.serviceAddresses, "service-addresses", false, "give node N of site S the service address 10.S.1.N, for UDP callers")
	flags.BoolVar(&f.standbySites, "standby-sites", true, "each site takes over the calls of the one before it; with =false none does")
	flags.StringVar(&f.logLevel, "log-level", "info", "`LEVEL` of the nodes' logs: trace, debug, info, warn or error")
	flags.BoolVar(&f.background, "background", false, "return once the lab is ready, and leave it running")
	flags.BoolVar(&f.detached, "detached", false, "this is the background process")
	_ = flags.MarkHidden("detached") // the flag is there
	return cmd
}

func (f *upFlags) run(cmd *cobra.Command, d *directory) error {
	specs, err := sites(f.sites, f.nodes)
	if err != nil {
		return err
	}
	if f.delay < 0 {
		return fmt.Errorf("--delay %v: a time cannot be negative", f.delay)
	}
	if err := f.checkReplica(specs); err != nil {
		return err
	}
	if err := netns.Check(); err != nil {
		return err
	}
	if f.store == "" {
		if err := server.Check(); err != nil {
			return fmt.Errorf("the lab starts its own database (--store names an existing one): %w", err)
		}
	}
	if f.background {
		return detach(cmd, d)
	}
	lock, err := d.claim(cmd.Context())
	if err != nil {
		return err
	}
	defer lock.Close()
	ctx, stop := signal.NotifyContext(cmd.Context(), syscall.SIGHUP) // a terminal that is closed ends a lab like Ctrl-C
	defer stop()
	cmd.SetContext(ctx)
	if err := f.live(cmd, d, specs); err != nil {
		return fmt.Errorf("%w\n(the logs are in %s until conclave lab down removes what is left)", err, d.path)
	}
	if err := d.clean(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	fmt.Fprintln(cmd.OutOrStdout(), "The lab is gone.")
	return nil
}

func (f *upFlags) checkReplica(specs []lab.SiteSpec) error {
	f.replica = strings.ToLower(f.replica)
	switch {
	case f.cockroach && (f.replica != "" || f.store != ""):
		return errors.New("--cockroachdb-model needs the lab's own database, without a replica: leave out --store and --replica")
	case f.replica == "":
		return nil
	case f.store != "":
		return errors.New("--replica needs the lab's own database: leave out --store")
	case !slices.ContainsFunc(specs, func(s lab.SiteSpec) bool { return s.Name == f.replica }):
		return fmt.Errorf("--replica %s: name one of the lab's sites, such as %s", f.replica, specs[len(specs)-1].Name)
	}
	return nil
}

// live runs a lab whose directory has been claimed. Ctrl-C ends it without an error.
func (f *upFlags) live(cmd *cobra.Command, d *directory, specs []lab.SiteSpec) error {
	p := &progress{out: cmd.OutOrStdout(), began: time.Now()}
	l, has, err := f.start(cmd, d, specs, p)
	if err != nil {
		if cmd.Context().Err() != nil {
			return nil
		}
		return err
	}
	control, err := lab.Listen(l)
	if err != nil {
		return errors.Join(err, l.Close())
	}
	introduce(p, d, l.Plan, has, f.delay)
	if f.detached {
		if err := logTo(d.file(logFile)); err != nil {
			return errors.Join(err, l.Close())
		}
	}
	err = control.Run(cmd.Context())
	if cmd.Context().Err() != nil {
		err = nil
	}
	p.say("ending")
	return errors.Join(err, l.Close())
}

// startTime is far more than a lab needs to start, on a slow machine too.
const startTime = 5 * time.Minute

// start starts and provisions the lab. On failure only the directory remains.
func (f *upFlags) start(cmd *cobra.Command, d *directory, specs []lab.SiteSpec, p *progress) (*lab.Lab, provisioned, error) {
	has := provisioned{Number: number}
	ctx, cancel := context.WithTimeoutCause(cmd.Context(), startTime, fmt.Errorf("timeout: the lab was not ready within %v: see the "+
		"logs in %s, or start fewer nodes", startTime, d.path))
	defer cancel()
	if f.store != "" {
		store, err := server.Fresh(f.store, "conclave_lab_")
		if err != nil {
			return nil, has, fmt.Errorf("--store: create a database for the lab: %w", err)
		}
		has.Server, has.Store = f.store, store
		if err := d.write(has); err != nil { // first of all, so that it is dropped whatever happens
			return nil, has, errors.Join(err, server.Drop(f.store, store))
		}
	}
	program, err := os.Executable()
	if err != nil {
		return nil, has, fmt.Errorf("find this executable, which the nodes run: %w", err)
	}
	log := hclog.New(&hclog.LoggerOptions{Name: "lab", Level: hclog.Info, Output: cmd.ErrOrStderr(), TimeFn: func() time.Time { return time.Now().UTC() }})
	spec, operator := lab.Cluster(lab.Spec{Sites: specs, Database: databaseSite, Replica: f.replica, Store: has.Store, Dir: d.path,
		Public: true, TLS: !ownTLS(), ServiceAddresses: f.serviceAddresses, StandbySites: f.standbySites,
		WAN: wan.Impairment{Delay: f.delay}, Log: log}, program, "--log-level", f.logLevel)
	if f.cockroach {
		spec.Cockroach = new(server.Cockroach)
	}
	p.say("starting the network, the database and the nodes (their logs are in %s)", d.path)
	l, err := lab.Start(ctx, spec)
	if err != nil {
		return nil, has, withCause(ctx, err)
	}
	p.say("waiting until the nodes are ready")
	if err := l.WaitReady(ctx); err != nil {
		return nil, has, errors.Join(withCause(ctx, err), l.Close())
	}
	p.say("creating an account, an access number and the rooms")
	has.Token = operator.Token()
	if has.Rooms, err = provision(ctx, operator, l); err == nil {
		err = d.write(has)
	}
	if err != nil {
		return nil, has, errors.Join(withCause(ctx, err), l.Close())
	}
	return l, has, nil
}

// ownTLS reports whether the environment configures SIP over TLS for the nodes, which the lab's flags would override.
func ownTLS() bool {
	return os.Getenv("CONCLAVE_SIP_TLS") != "" || os.Getenv("CONCLAVE_SIP_TLS_CERT") != ""
}

// withCause adds why ctx has ended, if it has.
func withCause(ctx context.Context, err error) error {
	if cause := context.Cause(ctx); cause != nil {
		return fmt.Errorf("%w: %w", cause, err)
	}
	return err
}

// progress prints steps with the elapsed time.
type progress struct {
	out   io.Writer
	began time.Time
}

func (p *progress) say(format string, args ...any) {
	fmt.Fprintf(p.out, "%5.1fs  %s\n", time.Since(p.began).Seconds(), fmt.Sprintf(format, args...))
}

// databaseSite is the place of the database.
const databaseSite = "db"

// maxSites bounds the codes that can be made, and what a machine can bear.
const maxSites = 9

// sites reads --sites and --nodes.
func sites(sites, nodes string) ([]lab.SiteSpec, error) {
	names := strings.Split(strings.ToLower(sites), ",")
	if n, err := atoi(sites); err == nil {
		names = nil
		for i := range min(n, maxSites+1) {
			names = append(names, string(rune('a'+i)))
		}
	}
	if len(names) < 1 || len(names) > maxSites {
		return nil, fmt.Errorf("--sites %s: a lab has 1 to %d sites", sites, maxSites)
	}
	counts := strings.Split(nodes, ",")
	if len(counts) != 1 && len(counts) != len(names) {
		return nil, fmt.Errorf("--nodes %s: give one number for all sites, or one for each of the %d", nodes, len(names))
	}
	var specs []lab.SiteSpec
	for i, name := range names {
		n, err := atoi(counts[min(i, len(counts)-1)])
		if err != nil || n < 1 || n > maxNodes {
			return nil, fmt.Errorf("--nodes %s: a site has 1 to %d nodes", nodes, maxNodes)
		}
		if name == databaseSite {
			return nil, fmt.Errorf("--sites %s: %s is the database's site: use another name", sites, databaseSite)
		}
		if name == lab.Public {
			return nil, fmt.Errorf("--sites %s: %s is the location of outside callers: use another name", sites, lab.Public)
		}
		specs = append(specs, lab.SiteSpec{Name: name, Nodes: n})
	}
	return specs, nil
}

// maxNodes is as many as still make sense on one machine.
const maxNodes = 20
