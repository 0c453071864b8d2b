package settings

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/conclave-voice/conclave/server"
	"github.com/conclave-voice/conclave/server/charging"
	"github.com/conclave-voice/conclave/testenv/generated"
)

// read reads settings as conclave run does.
func read(t *testing.T, file string, env map[string]string, args ...string) (server.Config, error) {
	t.Helper()
	c, l := server.Config{Site: "default", Billing: charging.Settings{Heartbeat: time.Second}}, Log{}
	f := pflag.NewFlagSet("", pflag.ContinueOnError)
	Bind(f, &c, &l)
	if err := f.Parse(args); err != nil {
		t.Fatal(err)
	}
	name := ""
	if file != "" {
		name = filepath.Join(t.TempDir(), "node.yaml")
		if err := os.WriteFile(name, []byte(file), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	err := Read(f, name, func(v string) (string, bool) { s, ok := env[v]; return s, ok })
	return c, err
}

// A flag wins over the environment, that over the file, that over the default.
func TestPrecedence(t *testing.T) {
	c, err := read(t, "site: file\nnode: file\nmax-calls: 5\nmedia-timeout: 2m\n# a comment\n",
		map[string]string{"CONCLAVE_SITE": "environment", "CONCLAVE_NODE": "environment", "CONCLAVE_SOMETHING": "x"}, "--site", "flag")
	if err != nil || c.Site != "flag" || c.Node != "environment" || c.Calls.MaxCalls != 5 || c.Calls.MediaTimeout != 2*time.Minute || c.Billing.Heartbeat != time.Second {
		t.Errorf("%+v, %v", c, err)
	}
}

// A renamed key works under both names, wherever it is set, and the order of precedence holds between them.
func TestFormerNameOfAKey(t *testing.T) {
	for name, test := range map[string]struct {
		file string
		env  map[string]string
		args []string
	}{
		"flag":                     {args: []string{"--store-timeout", "3s"}},
		"former flag":              {args: []string{"--store-patience", "3s"}},
		"variable":                 {env: map[string]string{"CONCLAVE_STORE_TIMEOUT": "3s"}},
		"former variable":          {env: map[string]string{"CONCLAVE_STORE_PATIENCE": "3s"}},
		"key":                      {file: "store-timeout: 3s\n"},
		"former key":               {file: "store-patience: 3s\n"},
		"former flag over file":    {file: "store-timeout: 2s\n", args: []string{"--store-patience=3s"}},
		"variable over former key": {file: "store-patience: 2s\n", env: map[string]string{"CONCLAVE_STORE_TIMEOUT": "3s"}},
		"variable over former one": {env: map[string]string{"CONCLAVE_STORE_TIMEOUT": "3s", "CONCLAVE_STORE_PATIENCE": "2s"}},
	} {
		if c, err := read(t, test.file, test.env, test.args...); err != nil || c.Storage.Timeout != 3*time.Second {
			t.Errorf("%s: %v, %v", name, c.Storage.Timeout, err)
		}
	}
	_, err := read(t, "store-timeout: 2s\nstore-patience: 3s\n", nil)
	if err == nil || !strings.Contains(err.Error(), "line 2: store-patience: it is there twice") {
		t.Errorf("both names in one file: %v", err)
	}
}

// Every error names the key, the value, its location and the fix. All are reported at once.
func TestErrorsNameKeyValueAndFix(t *testing.T) {
	_, err := read(t, "max-call: 5\nmax-calls: many\nheartbeat: 5\nsite: [a, b]\nnode: x\nnode: y\ncolour: red\n",
		map[string]string{"CONCLAVE_MAX_PARTICIPANTS": "-"})
	if err == nil {
		t.Fatal("it was read")
	}
	for _, want := range []string{
		`node.yaml, line 1: max-call: there is no such key; did you mean max-calls?`,
		`line 2: max-calls: "many": write a whole number`,
		`line 3: heartbeat: "5": write a duration with its unit`,
		`line 4: site: write one value`,
		`line 6: node: it is there twice`,
		`line 7: colour: there is no such key; the keys are in docs/operator/configuration.md`,
		`CONCLAVE_MAX_PARTICIPANTS: "-": write a whole number`,
	} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("it does not say %q:\n%v", want, err)
		}
	}
	many := strings.Repeat("# nothing\n", 200_000)
	for file, want := range map[string]string{
		"site: a\n---\nmax-calls: 5\n":                 `line 3: a second document begins`,
		"site: a\nmax-calls: 0100\n":                   `line 2: max-calls: "0100": write it without the leading 0`,
		"site:\u00A0a\nnode: b\n":                      `no-break spaces`,
		"log-level: loud\n":                            `line 1: log-level: "loud": write trace, debug, info, warn or error`,
		"site: a\n# B\xfcro\n":                         `line 2: "# B�ro" is not in UTF-8`,
		"site: a\n" + many + "max-calls: 5\nsite: b\n": `larger than 1 MiB`,
	} {
		if _, err := read(t, file, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40q: it does not say %q: %v", file, want, err)
		}
	}
	if _, err := read(t, "", nil, "--log-level", "loud"); err == nil || !strings.Contains(err.Error(), `--log-level: "loud"`) {
		t.Errorf("a wrong flag: %v", err)
	}
	for name, file := range map[string]string{"a list": "- a\n", "no YAML": "a: b: c\n\t", "text": "hello"} {
		if _, err := read(t, file, nil); err == nil || !strings.Contains(err.Error(), "node.yaml") {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, file := range []string{"\n# nothing\n", "---\nsite: a\n---\n", "\uFEFFsite: a\r\n", "\xff\xfes\x00i\x00t\x00e\x00:\x00 \x00a\x00\n\x00"} {
		if c, err := read(t, file, nil); err != nil || len(file) > 12 && c.Site != "a" {
			t.Errorf("%q: %+v, %v", file, c.Site, err)
		}
	}
}

func TestReferencePage(t *testing.T) {
	generated.Check(t, "../../docs/operator/configuration.md", Document())
}
