package e2e

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/conclave-voice/conclave/testenv/baresip"
	"github.com/conclave-voice/conclave/testenv/tools"
)

// deployment is the relative path of the files that operators copy.
const deployment = "../deploy"

// A cluster node that has had a call exports every metric that the dashboards and alerts use.
func TestDashboardsUseExportedMetrics(t *testing.T) {
	t.Parallel()
	ctx := within(t, 180*time.Second)
	files, err := filepath.Glob(filepath.Join(deployment, "grafana", "*.json"))
	must(t, err)
	files = append(files, filepath.Join(deployment, "prometheus", "alerts.yml"))
	names := map[string]string{} // metric name to a file that uses it
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		for _, expression := range regexp.MustCompile(`"?expr"?: "?(.*)`).FindAllStringSubmatch(string(text), -1) {
			for _, name := range regexp.MustCompile(`\b(conclave|process|go)_\w+`).FindAllString(expression[1], -1) {
				names[name] = file
			}
		}
	}
	if len(files) < 2 || len(names) < 40 {
		t.Fatalf("%d files with %d metrics", len(files), len(names))
	}

	c := startCluster(t, ctx, []string{"a1"})
	command(t, ctx, c.nodes["a1"], "carriers", "set", "Idle", redirectingCarrier(t, nil))
	p := phone(t, 0, baresip.Options{})
	must(t, p.Call(ctx, operatorNumber, c.nodes["a1"].SIP()))
	must(t, p.SendDigits(ctx, operatorCode+"#"))
	joined(t, ctx, c.nodes["a1"], 1)
	// The node hangs up, so that it has sent a request too.
	command(t, ctx, c.nodes["a1"], "conferences", "end", "Weekly")
	for _, late := range []string{"conclave_stay_mos", "conclave_sip_sent_total"} {
		must(t, c.nodes["a1"].AwaitMetric(ctx, late, nil, func(n float64) bool { return n > 0 }))
	}
	must(t, c.nodes["a1"].AwaitMetric(ctx, "conclave_carrier_attempts_total", nil, func(n float64) bool { return n == 0 }))
	for name, file := range names {
		family := regexp.MustCompile(`_(bucket|sum|count)$`).ReplaceAllString(name, "")
		if _, err := c.nodes["a1"].Metric(ctx, family, nil); err != nil {
			t.Errorf("%s: %v", filepath.Base(file), err)
		}
	}
	checkMetricsReference(t, c.nodes["a1"].API())
}

// checkMetricsReference fails if a node exports a metric that the manual lacks.
func checkMetricsReference(t *testing.T, api string) {
	page, err := os.ReadFile("../docs/reference/metrics.md")
	must(t, err)
	names := regexp.MustCompile(`conclave_\w+`).FindAllString(string(page), -1)
	listed := regexp.MustCompile("^(" + strings.ReplaceAll(strings.Join(names, "|"), "KIND", `\w+`) + ")$")
	for _, match := range regexp.MustCompile(`# TYPE (conclave_\w+) (\w+)`).FindAllStringSubmatch(metricsText(t, api), -1) {
		name, kind := match[1], match[2]
		if !listed.MatchString(name) {
			t.Errorf("docs/reference/metrics.md lacks %s; server/reference_test.go should find its declaration", name)
		}
		if strings.HasSuffix(name, "_total") != (kind == "counter") {
			t.Errorf("%s is a %s, but the manual says that exactly the counters end in _total", name, kind)
		}
	}
}

func metricsText(t *testing.T, api string) string {
	response, err := http.Get(api + "/metrics")
	must(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(t, err)
	return string(text)
}

// Each alert names a remedy, and Prometheus accepts the rules and the dashboards' queries.
func TestAlertsAndDashboardsAreUnderstood(t *testing.T) {
	t.Parallel()
	directory := filepath.Join(deployment, "prometheus")
	text, err := os.ReadFile(filepath.Join(directory, "alerts.yml"))
	must(t, err)
	if alerts, runbooks := strings.Count(string(text), "- alert:"), strings.Count(string(text), "runbook:"); alerts == 0 || alerts != runbooks {
		t.Errorf("%d alerts, %d runbooks", alerts, runbooks)
	}
	tools.Need(t, tools.Promtool)
	for _, args := range [][]string{
		{"check", "rules", filepath.Join(directory, "alerts.yml"), dashboardRules(t)},
		{"check", "config", filepath.Join(directory, "prometheus.yml")},
		{"test", "rules", filepath.Join(directory, "alerts_test.yml")},
	} {
		if out, err := exec.Command(tools.Promtool.Program, args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %v: %v\n%s", args, err, out)
		}
	}
}

// dashboardRules returns a rule file with the dashboards' queries.
func dashboardRules(t *testing.T) string {
	files, err := filepath.Glob(filepath.Join(deployment, "grafana", "*.json"))
	must(t, err)
	type rule struct {
		Record string `json:"record"`
		Expr   string `json:"expr"`
	}
	var rules []rule
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		var board struct{ Panels []struct{ Targets []rule } }
		must(t, json.Unmarshal(text, &board))
		for _, panel := range board.Panels {
			for _, target := range panel.Targets {
				rules = append(rules, rule{fmt.Sprintf("question:%d", len(rules)), target.Expr})
			}
		}
	}
	text, err := json.Marshal(map[string]any{"groups": []any{map[string]any{"name": "dashboards", "rules": rules}}}) // JSON is YAML
	must(t, err)
	name := filepath.Join(t.TempDir(), "questions.yml")
	must(t, os.WriteFile(name, text, 0o600))
	return name
}
