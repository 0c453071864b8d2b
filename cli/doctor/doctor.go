package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/conclave-voice/conclave/server"
)

// Level is a finding's severity.
type Level string

const (
	OK      Level = "ok"
	Warning Level = "warning" // the node runs, but is degraded
	Error   Level = "error"   // callers, or other nodes, will not be served
)

// Finding is the result of one check.
type Finding struct {
	Check string `json:"check"` // such as "clock"
	Level Level  `json:"level"`
	Found string `json:"found"`
	Fix   string `json:"fix,omitempty"` // the remedy; empty if the check passed
}

// examination holds the node under check, and the findings so far.
type examination struct {
	config   server.Config
	places   server.Places
	running  bool // a node of this configuration runs now
	findings []Finding
}

func (p *examination) add(check string, level Level, fix, found string, args ...any) {
	if level == OK {
		fix = ""
	}
	p.findings = append(p.findings, Finding{Check: check, Level: level, Found: fmt.Sprintf(found, args...), Fix: fix})
}

// each bounds how long a check may take.
const each = 10 * time.Second

// Examine makes all checks for the node of a configuration, one after the other.
func Examine(ctx context.Context, config server.Config) []Finding {
	p := &examination{config: config}
	var err error
	if p.places, err = config.Places(); err != nil {
		p.add("configuration", Error, "correct it as the error says", "%v", err)
	} else {
		p.add("configuration", OK, "", "it is valid")
	}
	checks := []func(context.Context, *examination){limits, kernel, clock, codecs}
	if err == nil {
		checks = append([]func(context.Context, *examination){data, address, ports, serviceAddresses}, checks...)
		checks = append(checks, database, recordingBucket, speechRecognizer, prompts, certificates, raftLeader, encryption, carriers,
			standbySite, exposures, checklist)
	}
	for _, check := range checks {
		within, cancel := context.WithTimeout(ctx, each)
		check(within, p)
		cancel()
	}
	return p.findings
}

// Errors counts the findings that are errors.
func Errors(findings []Finding) (n int) {
	for _, f := range findings {
		if f.Level == Error {
			n++
		}
	}
	return n
}

// Print writes the findings as text, or as a JSON list.
func Print(w io.Writer, findings []Finding, asJSON bool) error {
	if asJSON {
		e := json.NewEncoder(w)
		e.SetIndent("", "  ")
		e.SetEscapeHTML(false)
		return e.Encode(findings)
	}
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	for _, f := range findings {
		fmt.Fprintf(t, "%s\t%s\t%s\n", f.Level, f.Check, strings.ReplaceAll(f.Found, "\n", "; "))
		if f.Fix != "" {
			fmt.Fprintf(t, "\t\t→ %s\n", f.Fix)
		}
	}
	return t.Flush()
}
