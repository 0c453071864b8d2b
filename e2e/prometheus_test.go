package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv"
	"github.com/conclave-voice/conclave/testenv/loopback"
	"github.com/conclave-voice/conclave/testenv/process"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// Prometheus, with the shipped configuration and alerts, scrapes two sites, evaluates every rule, and alerts when a node is down.
func TestPrometheusReadsACluster(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	tools.Need(t, tools.Prometheus)
	ctx := within(t, 180*time.Second)
	c := startCluster(t, ctx, []string{"a1"}, []string{"b1"})
	p := startPrometheus(t, []replacement{
		{`targets: ["192.0.2.10:8080"], labels: {site: munich, node: m1}`, target(c, "a", "a1")},
		{`targets: ["198.51.100.10:8080"], labels: {site: paris, node: p1}`, target(c, "b", "b1")},
		{`      - {targets: ["192.0.2.11:8080"], labels: {site: munich, node: m2}}` + "\n", ""},
		{"scrape_interval: 15s", "scrape_interval: 500ms\n  evaluation_interval: 500ms"},
	})

	type health struct{ Health, LastError string }
	var targets struct{ ActiveTargets []health }
	p.await(t, ctx, "targets", &targets, func() error { return allHealthy(2, targets.ActiveTargets) })
	var rules struct {
		Groups []struct {
			Rules []struct {
				Name, State string
				health
			}
		}
	}
	p.await(t, ctx, "rules", &rules, func() error {
		var all []health
		for _, group := range rules.Groups {
			for _, rule := range group.Rules {
				all = append(all, rule.health)
			}
		}
		return allHealthy(15, all)
	})

	c.nodes["b1"].Kill9()
	p.await(t, ctx, "rules", &rules, func() error {
		for _, group := range rules.Groups {
			for _, rule := range group.Rules {
				if rule.Name == "SiteDown" && rule.State != "inactive" {
					return nil
				}
			}
		}
		return errors.New("no alert tells that site b is down")
	})
}

// allHealthy returns an error if there are too few items, or one has an error.
func allHealthy[H ~struct{ Health, LastError string }](least int, all []H) error {
	for _, one := range all {
		if h := struct{ Health, LastError string }(one); h.Health != "up" && h.Health != "ok" {
			return fmt.Errorf("%+v", h)
		}
	}
	if len(all) < least {
		return fmt.Errorf("there are %d of %d", len(all), least)
	}
	return nil
}

func target(c *cluster, site, node string) string {
	return fmt.Sprintf("targets: [%q], labels: {site: %s, node: %s}", strings.TrimPrefix(c.nodes[node].API(), "http://"), site, node)
}

// replacement is an operator's edit to the example.
type replacement struct{ was, is string }

type prometheus struct {
	process *process.Process
	url     string
}

// startPrometheus runs it with the files of deploy/prometheus.
func startPrometheus(t *testing.T, replacements []replacement) *prometheus {
	t.Helper()
	dir, source := t.TempDir(), filepath.Join(deployment, "prometheus")
	for _, name := range []string{"prometheus.yml", "alerts.yml"} {
		text, err := os.ReadFile(filepath.Join(source, name))
		must(t, err)
		if name == "prometheus.yml" {
			for _, r := range replacements {
				if !strings.Contains(string(text), r.was) {
					t.Fatalf("%s does not have %q any more", name, r.was)
				}
				text = []byte(strings.Replace(string(text), r.was, r.is, 1))
			}
		}
		must(t, os.WriteFile(filepath.Join(dir, name), text, 0o600))
	}
	address := loopback.Address(loopback.Ports(t, 1))
	p := process.Start(t, process.Command{Name: "prometheus", Path: tools.Prometheus.Program, Args: []string{
		"--config.file=" + filepath.Join(dir, "prometheus.yml"), "--storage.tsdb.path=" + filepath.Join(dir, "data"), "--web.listen-address=" + address}})
	return &prometheus{process: p, url: "http://" + address + "/api/v1/"}
}

// await polls until the response is as wanted.
func (p *prometheus) await(t *testing.T, ctx context.Context, what string, data any, wanted func() error) {
	t.Helper()
	must(t, p.process.Poll(ctx, func() error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.url+what, nil)
		if err != nil {
			return err
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if err := json.NewDecoder(response.Body).Decode(&struct{ Data any }{data}); err != nil {
			return fmt.Errorf("prometheus does not tell its %s: %w", what, err)
		}
		return wanted()
	}))
}
