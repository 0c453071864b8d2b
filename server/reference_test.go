package server

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/conclave-voice/conclave/testenv/generated"
)

const metricsIntroduction = "# Metrics\n\n" +
	"Each node serves these at `/metrics`, beside Go's `go_` and `process_` metrics. " +
	"Some appear only in a cluster, or with their feature.\n" +
	"A name that ends in `_total` is a counter. The others are gauges, unless they are described as histograms.\n" +
	"See also [how to collect them](../operator/operations.md#metrics-and-logs), and the [alerts](alarms.md#prometheus-alerts).\n"

// metricSections assigns each package's metrics to a section of the page.
var metricSections = map[string]string{
	".": "Calls, SIP and the cluster", "callfailover": "Calls, SIP and the cluster", "../internal/contain": "Calls, SIP and the cluster",
	"storage": "Database and billing", "dbfailover": "Database and billing", "charging": "Database and billing",
	"audio": "Media", "video": "Media", "speech": "Media", "recordings": "Recordings",
	"integrations": "Integrations", "observers": "Integrations",
}

// The page is read from the source, because no single node has all metrics. A test in e2e compares it with a running node.
func TestReferencePage(t *testing.T) {
	rows := map[string][]string{}
	for _, pattern := range []string{"*.go", "*/*.go", "../internal/contain/*.go"} {
		files, _ := filepath.Glob(pattern)
		for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			section := metricSections[filepath.Dir(name)]
			for node := range ast.Preorder(file) {
				if metric, help := declaredMetric(node); metric != "" {
					rows[section] = append(rows[section], generated.Row("`"+metric+"`", help))
				}
			}
		}
	}
	if len(rows[""]) > 0 {
		t.Fatalf("add the packages of these metrics to metricSections: %q", rows[""])
	}
	page := metricsIntroduction + generated.Notice
	for _, section := range slices.Sorted(maps.Keys(rows)) {
		slices.Sort(rows[section])
		page += generated.Table(section, "metric", "meaning") + strings.Join(rows[section], "")
	}
	generated.Check(t, "../docs/reference/metrics.md", page)
}

// declaredMetric returns empty strings unless the node declares a metric.
func declaredMetric(node ast.Node) (name, help string) {
	call, ok := node.(*ast.CallExpr)
	if !ok {
		return "", ""
	}
	switch types.ExprString(call.Fun) {
	case "gauge", "counter":
		return "conclave_" + sourceText(call.Args[0]), sourceText(call.Args[1])
	case "prometheus.NewDesc":
		return sourceText(call.Args[0]) + "{" + sourceText(call.Args[2]) + "}", sourceText(call.Args[1])
	case "prometheus.NewCounter":
		name, help, _ = strings.Cut(sourceText(call.Args[0]), ",")
	}
	return name, help
}

// sourceText joins the strings of an expression, those of a list with commas. A part that is computed becomes KIND.
func sourceText(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return text
	case *ast.BinaryExpr:
		return sourceText(e.X) + sourceText(e.Y)
	case *ast.KeyValueExpr:
		return sourceText(e.Value)
	case *ast.CompositeLit:
		var texts []string
		for _, element := range e.Elts {
			texts = append(texts, sourceText(element))
		}
		return strings.Join(texts, ",")
	}
	return "KIND"
}
