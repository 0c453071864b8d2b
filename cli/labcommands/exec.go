package labcommands

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"
	"golang.org/x/sys/unix"

	"github.com/conclave-voice/conclave/testenv/lab"
)

func execCommand(d *directory) *cobra.Command {
	var kind kindFlag
	cmd := &cobra.Command{
		Use:   "exec SITE COMMAND...",
		Short: "Run a command in the network of a site's callers",
		Long: `Runs a command in the network namespace of a site's callers, from which the nodes are
reachable. There, conclave commands find the API of one of the site's nodes and a token, and a
SIP client such as SIPp or baresip can call the nodes. SITE may be public. With --endpoint the
command runs behind that location's NAT, trunk firewall or proxy.`,
		Example: `  conclave lab exec a -- conclave conferences list
  conclave lab exec b -- conclave sites list
  conclave lab exec b -- bash
  conclave lab exec public --endpoint nat -- baresip`,
		Args: argCount(1, math.MaxInt, "name a site, and what to run there"),
		RunE: running(d, func(cmd *cobra.Command, args []string, c *lab.Client) error {
			site, err := findSite(c.State().Plan, args[0])
			if err != nil {
				return err
			}
			if err := cmd.Flags().Parse(args[1:]); err != nil { // flags may follow the site
				return err
			}
			if args = cmd.Flags().Args(); len(args) == 0 {
				return errors.New("say what to run: conclave lab exec SITE -- COMMAND")
			}
			namespace, err := c.Namespace(cmd.Context(), site.Name, kind.Kind)
			if err != nil {
				return err
			}
			has, err := d.read()
			if err != nil {
				return err
			}
			ip, err := exec.LookPath("ip")
			if err != nil {
				return fmt.Errorf("iproute2 is needed: apt-get install iproute2: %w", err)
			}
			env := map[string]string{"CONCLAVE_TOKEN": has.Token}
			if node, err := pick(cmd.Context(), c, site, kind.Kind, ""); err == nil {
				env["CONCLAVE_API"] = "http://" + node.At(lab.HTTPPort).String()
			}
			if program, err := os.Executable(); err == nil { // "node" is this one, if it is so called
				env["PATH"] = filepath.Dir(program) + string(os.PathListSeparator) + os.Getenv("PATH")
			}
			for name, value := range env {
				if err := os.Setenv(name, value); err != nil { // of the program that this one becomes
					return fmt.Errorf("set %s: %w", name, err)
				}
			}
			line := append([]string{ip, "netns", "exec", namespace}, args...)
			return fmt.Errorf("run %s: %w", ip, unix.Exec(ip, line, os.Environ())) // it returns only if it fails
		}),
	}
	kind.add(cmd)
	cmd.Flags().SetInterspersed(false) // the flags of COMMAND are not ours
	return cmd
}
