package lab_test

import (
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/lab"
	"github.com/conclave-voice/conclave/testenv/names"
	"github.com/conclave-voice/conclave/testenv/node"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// A node that starts while names are not to be found, or whose certificate has
// ended, takes part again once that is over.
func TestNamesFailAndCertificatesEnd(t *testing.T) {
	testenv.Long(t)
	tools.NeedNamespaces(t)
	spec, operator := lab.Cluster(lab.Spec{Sites: []lab.SiteSpec{{Name: "alpha", Nodes: 2}}, Database: "alpha", Names: true, Dir: t.ArtifactDir()}, node.Several(t))
	l := start(t, spec)
	ctx := soon(t)
	must(t, l.WaitReady(ctx))
	p, err := l.Node("alpha-2")
	must(t, err)
	// says waits until the log of any node has a text.
	says := func(text string) {
		t.Helper()
		await(t, ctx, func() error {
			for _, n := range l.Nodes() {
				log, err := os.ReadFile(n.Dir + ".log")
				must(t, err)
				if strings.Contains(string(log), text) {
					return nil
				}
			}
			return errors.New("no log says " + text)
		})
	}
	must(t, p.Stop(ctx))
	p.Names.SetMode(names.Failed)
	must(t, p.Start())
	says("lookup database.lab")
	p.Names.SetMode(names.Healthy)
	must(t, p.WaitReady(ctx), p.Stop(ctx), operator.Certify("alpha-2", time.Now().Add(-time.Minute)), p.Start())
	says("certificate has expired")
	must(t, operator.Certify("alpha-2", time.Now().Add(time.Hour)), p.WaitReady(ctx))
}
