package alarms

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/conclave-voice/conclave/testenv/generated"
)

const introduction = "# Alarms\n\n" +
	"`conclave cluster alarms`, `conclave status` and the portal show these alarms. The names and figures here are examples.\n" +
	"Severe alarms are **bold**. An alarm clears with its cause, unless it tells you to acknowledge it.\n"

var (
	pagePath      = regexp.MustCompile(`docs/([\w/-]+/([\w-]+)\.md(?:#[\w-]+)?)`)
	templateValue = regexp.MustCompile(`\{\{ \$(?:labels\.)?(\w+).*?\}\}`)
	formatVerb    = regexp.MustCompile(`%[+.\d]*[a-z]`)
)

func TestReferencePage(t *testing.T) {
	page := introduction + generated.Notice
	for _, topic := range examples(t) {
		page += generated.Table(topic.title, "alarm", "what to do")
		for _, a := range topic.alarms {
			if a.Severe {
				a.What = "**" + a.What + "**"
			}
			page += generated.Row(a.What, fmt.Sprintf("%s ([more](../%s))", a.Do, topic.page))
		}
	}
	page += prometheusAlerts(t)
	generated.Check(t, "../../docs/reference/alarms.md", pagePath.ReplaceAllString(page, "[$2](../$1)"))
}

func prometheusAlerts(t *testing.T) string {
	var file struct {
		Groups []struct {
			Rules []struct {
				Alert               string
				Labels, Annotations map[string]string
			}
		}
	}
	text, err := os.ReadFile("../../deploy/prometheus/alerts.yml")
	if err == nil {
		err = yaml.Unmarshal(text, &file)
	}
	if err != nil {
		t.Fatal(err)
	}
	table := generated.Table("Prometheus alerts", "alert and severity", "meaning", "what to do")
	for _, group := range file.Groups {
		for _, r := range group.Rules {
			table += generated.Row("`"+r.Alert+"` "+r.Labels["severity"], r.Annotations["summary"], r.Annotations["runbook"])
		}
	}
	return templateValue.ReplaceAllString(table, "*$1*") + "\n[alerts.yml](../../deploy/prometheus/alerts.yml) has their thresholds.\n"
}

// Each sentence in this package's source is in an example, so a new alarm cannot be missing from the reference page.
func TestEachAlarmHasAnExample(t *testing.T) {
	shown := fmt.Sprint(examples(t))
	missing := func(part string) bool { return !strings.Contains(shown, part) }
	files, _ := filepath.Glob("*.go")
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch n := node.(type) {
			case *ast.FuncDecl:
				return n.Name.Name != "Register" // its sentences describe an API operation
			case *ast.BasicLit:
				text, _ := strconv.Unquote(n.Value)
				isVariant := slices.ContainsFunc(variants, func(v string) bool { return strings.HasPrefix(strings.TrimSpace(text), v) })
				if len(strings.Fields(text)) > 5 && !isVariant && slices.ContainsFunc(formatVerb.Split(text, -1), missing) {
					t.Errorf("%s: no example raises %q; add one to examples_test.go", name, text)
				}
			}
			return true
		})
	}
}
