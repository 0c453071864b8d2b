package program

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/conclave-voice/conclave/api"
	"github.com/conclave-voice/conclave/cli"
	"github.com/conclave-voice/conclave/cli/manual"
	"github.com/conclave-voice/conclave/internal/fault"
	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/hostaddress"
	"github.com/conclave-voice/conclave/server/settings"
	"github.com/conclave-voice/conclave/store/sqlstore"
	"github.com/conclave-voice/conclave/version"
)

// rootCommand is the program with all its commands.
func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:     "conclave",
		Version: version.WithCommit(),
		Short:   "Conclave: voice conferencing for carriers",
		Long: `Conclave answers SIP calls, asks callers for an access code, and joins them to a conference
room. The room's owner pays for every participant.

To try it on this machine, with nothing else installed:

  conclave dev

and then call it as the banner says. The other commands manage a running node through its
API, at http://127.0.0.1:8080 or the URL in --api.`,
		SilenceUsage: true, SilenceErrors: true,
	}
	root.AddGroup(&cobra.Group{ID: "run", Title: "Run a node, or a lab of many:"}, &cobra.Group{ID: "use", Title: "Manage a running node:"})
	for _, c := range append([]*cobra.Command{devCommand(), runCommand(), initCommand(), adoptCommand(), checkDatabaseCommand(),
		doctorCommand(), clusterCommand()}, labCommands()...) {
		c.GroupID = "run"
		root.AddCommand(c)
	}
	for _, c := range cli.Commands() {
		c.GroupID = "use"
		root.AddCommand(c)
	}
	root.AddCommand(manual.Command(), versionCommand())
	explainArguments(root)
	return root
}

// versionCommand prints the same as --version.
func versionCommand() *cobra.Command {
	return &cobra.Command{Use: "version", Short: "Print Conclave's version", Args: cobra.NoArgs,
		Run: func(cmd *cobra.Command, _ []string) {
			fmt.Fprintln(cmd.OutOrStdout(), cmd.Root().Name(), "version", cmd.Root().Version)
		}}
}

// devCommand is `conclave dev`.
func devCommand() *cobra.Command {
	config, log := server.DevConfig(), settings.Log{Level: "info"}
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run a whole system on this machine, with a demo room",
		Long: `Runs one node with an embedded database. Its first start creates a demo customer, an account
with 100.00 USD, the access number 18665552637, two rooms and three SIP users; later changes are
kept. Calls to the rooms from this machine need no password, and the API needs no token.
With a public --portal-url or --trusted-proxies it always needs one, which is printed.

The address in --sip is advertised in SIP and SDP. To take calls from other machines, name an
address that they can reach.

To meet in browsers on other machines, use --domain, or in a LAN --self-signed. Both find the
addresses, always need a token, and replace the demo's password and codes with random ones.`,
		Example: `  conclave dev
  conclave dev --domain meet.example.com
  conclave dev --sip 192.0.2.10:5060 --http 127.0.0.1:8081 --rtp 30000-30999 --data ./conclave-demo`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return serve(cmd, config, log) },
	}
	settings.Bind(cmd.Flags(), &config, &log, "domain", "acme-directory", "acme-roots", "self-signed", "public", "monitoring",
		"data", "country", "sip", "sip-tls", "http", "tls-cert", "tls-key", "turn", "turn-secret-file",
		"rtp", "max-speakers", "auto-gain", "send-batching", "profiling", "prompts", "traces", "traces-percent", "hep", "hep-agent",
		"hep-key-file", "trusted-proxies", "recording-ffmpeg", "device-servers", "device-templates",
		"portal-url", "mail-server", "mail-from", "oidc-issuer", "oidc-client-id", "oidc-client-secret-file", "oidc-name", "oidc-scopes",
		"max-video-rate", "chat-file-size", "chat-file-space", "recognizer", "recognizer-key-file", "log-level", "log-json")
	return cmd
}

// runCommand is `conclave run`.
func runCommand() *cobra.Command {
	config, log := server.RunConfig(), settings.Log{Level: "info"}
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run a production node",
		Long: `Runs a node with settings from a configuration file, the environment and flags. A flag overrides
the environment, which overrides the file. Each flag below is also a key of the same name in the
file, and an environment variable: max-calls is CONCLAVE_MAX_CALLS.

Prepare the database once with conclave init, which also creates the first API token.`,
		Example: `  conclave run --config /etc/conclave/node.yaml
  conclave run --sip 192.0.2.10:5060 --store postgresql://conclave@db.example/conclave`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := settings.Read(cmd.Flags(), config.File, os.LookupEnv); err != nil {
				return err
			}
			return serve(cmd, config, log)
		},
	}
	settings.Bind(cmd.Flags(), &config, &log)
	cmd.Flags().StringVar(&config.File, "config", "", "configuration `FILE` (YAML)")
	return cmd
}

// serve runs a node until the program is told to stop.
func serve(cmd *cobra.Command, config server.Config, log settings.Log) error {
	level := hclog.LevelFromString(log.Level)
	if level == hclog.NoLevel {
		return fmt.Errorf("--log-level %q: write trace, debug, info, warn or error", log.Level)
	}
	logger := hclog.New(&hclog.LoggerOptions{Name: "node", Level: level, JSONFormat: log.JSON, Output: cmd.ErrOrStderr(),
		TimeFn: func() time.Time { return time.Now().UTC() }})
	hclog.SetDefault(logger) // for what has none of its own
	ctx, stop := context.WithCancel(cmd.Context())
	defer stop()
	hangup := func() {
		logger.Info("SIGHUP ignored: certificates are reloaded automatically, and other settings need a restart")
	}
	if cmd.Name() == "dev" && term.IsTerminal(int(os.Stderr.Fd())) {
		hangup = stop // a demo must not keep its ports when its terminal is closed
	}
	defer onHangup(hangup)()
	if err := settings.Derive(cmd.Flags(), &config, hostaddress.This(ctx).Remembering(config.DataDir)); err != nil {
		return err
	}
	if config.Web.Certificate.Managed() {
		logger.Info("addresses", "portal", config.Web.PortalURL, "sip", config.SIP, "public", config.Public)
	}
	node, err := server.New(ctx, config, fault.Clock(), logger)
	if err != nil {
		return err
	}
	node.TakeProcessors()
	return node.Run(ctx, cmd.OutOrStdout())
}

// initCommand is `conclave init`.
func initCommand() *cobra.Command {
	config := server.RunConfig()
	file, name := "", "operator"
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Prepare the database, and create the first API token",
		Long: `Creates the database schema, or migrates it to this version, then creates an operator's API
token and prints its secret. If the secret is lost, anyone with write access to the database can
run it again with another --token.`,
		Example: "  conclave init --store postgresql://conclave@db.example/conclave\n  CONCLAVE_TOKEN=cv_... conclave rooms list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			variables := func(name string) (string, bool) {
				if value, set := os.LookupEnv(name); name != settings.Variable("token") || !strings.HasPrefix(value, "cv_") {
					return value, set
				}
				return "", false // the secret for other commands, which must not become a name
			}
			if err := settings.Read(cmd.Flags(), file, variables); err != nil {
				return err
			}
			secret, err := prepare(cmd.Context(), config, name)
			if err != nil {
				return err
			}
			database := "The database"
			if config.Storage.Embedded() { // else somebody who forgot the key learns it from the second node
				database = fmt.Sprintf("The standalone database (SQLite in %s; a cluster needs --store or --store-file)", config.DataDir)
			}
			fmt.Fprintf(cmd.OutOrStdout(), "%s is ready. The operator's token %q, shown only once:\n\n  %s\n", database, name, secret)
			return nil
		},
	}
	bindStore(cmd, &config, &file, "data", "store", "store-file", "store-region")
	cmd.Flags().StringVar(&name, "token", name, "`NAME` of the token")
	return cmd
}

// prepare brings the database to this program's version and makes a token.
func prepare(ctx context.Context, config server.Config, token string) (secret string, err error) {
	dsn, err := config.DSN()
	if err != nil {
		return "", err
	}
	if config.Storage.Embedded() {
		if err := os.MkdirAll(config.DataDir, 0o700); err != nil {
			return "", fmt.Errorf("--data %q: %w; name a writable directory", config.DataDir, err)
		}
	}
	s, err := sqlstore.Open(ctx, dsn)
	if err != nil {
		return "", err
	}
	defer s.Close()
	if err := config.CheckReleases(ctx, s); err != nil {
		return "", err
	}
	if s.CheckSchema(ctx) == nil {
		err = s.AccountKeys().Drop(ctx)
	} else { // older nodes may be running
		err = s.Migrate(ctx)
	}
	if err != nil {
		return "", err
	}
	if config.Storage.StoreRegion != "" {
		if _, err := s.Localize(ctx, config.Storage.StoreRegion); err != nil {
			return "", fmt.Errorf("--store-region: %w", err)
		}
	}
	return api.MakeOperatorToken(ctx, s, token, time.Now())
}

// bindStore adds the flags of a command that works on the database. The file may have all keys, but the help shows those that matter.
func bindStore(cmd *cobra.Command, config *server.Config, file *string, shown ...string) {
	settings.Bind(cmd.Flags(), config, &settings.Log{})
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Hidden = !slices.Contains(shown, f.Name) })
	cmd.Flags().StringVar(file, "config", "", "configuration `FILE` (YAML), as for conclave run")
}
