package configfile

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/auth"
	"github.com/conclave-voice/conclave/api/backend"
	"github.com/conclave-voice/conclave/api/internal/problem"
	"github.com/conclave-voice/conclave/api/lookup"
	"github.com/conclave-voice/conclave/api/references"
	"github.com/conclave-voice/conclave/api/rest"
	"github.com/conclave-voice/conclave/api/v1"
	"github.com/conclave-voice/conclave/store"
	"github.com/conclave-voice/conclave/store/sqlstore"
)

// Stager is a sqlstore.Store. It is no part of backend.Store, so that the other packages of the API do not depend on SQL.
type Stager interface {
	Stage(ctx context.Context, e sqlstore.Excerpt) (*sqlstore.Stage, error)
}

// service has the handlers of the operations.
type service struct {
	stages  Stager
	config  backend.Config
	turns   rest.Turns
	kinds   catalogue
	cluster references.Cluster
	nested  func(backend.Config) huma.API
}

// Register adds the package's operations. nested returns an API with the operations that configure, for other dependencies.
func Register(s *rest.Server, stages Stager, nested func(backend.Config) huma.API) {
	const tag = "Configuration files"
	h := &service{stages: stages, config: s.Config, turns: s.Turns, kinds: newCatalogue(), cluster: references.ClusterOf(s), nested: nested}
	rest.Register(s, rest.Endpoint{Method: http.MethodGet, Path: "/configuration", ID: "export-configuration", Tag: tag,
		Summary: "Export the configuration as files", Doc: "It has all that the token may configure, without secrets and defaults.",
		Access: auth.Manager, Streaming: true, Export: true, Asks: true, Errors: []int{http.StatusTooManyRequests}}, h.export)
	rest.Register(s, rest.Endpoint{Method: http.MethodPost, Path: "/configuration", ID: "apply-configuration", Tag: tag,
		Summary: "Apply configuration files",
		Doc: "The body is one YAML file, or the JSON of a Configuration, as an export returns it. All changes are made, or none. " +
			"Each needs the rights of its own operation. A refusal names the first errors; a dry run lists all of them, with status 200.",
		Access: auth.Manager, File: v1.MaxConfiguration, Streaming: true, Asks: true,
		Errors: []int{http.StatusConflict, http.StatusTooManyRequests}}, h.apply)
}

// maxTime bounds an export or an apply.
const maxTime = 15 * time.Minute

// begin waits until the node has memory for another stage.
func (h *service) begin(ctx context.Context) (_ context.Context, end func(), _ error) {
	done, busy := h.turns.Stages.Wait(ctx)
	if busy != nil {
		return nil, nil, busy
	}
	ctx, cancel := context.WithTimeout(ctx, maxTime)
	return ctx, func() { cancel(); done() }, nil
}

type exportRequest struct {
	Customer string `query:"customer" maxLength:"255" doc:"Only this customer, by id or name"`
}

func (h *service) export(ctx context.Context, in *exportRequest) (*rest.Reply[v1.Configuration], error) {
	ctx, end, err := h.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	customer, err := backend.Query(ctx, h.config.Database, func(ctx context.Context) (store.CustomerID, error) {
		return lookup.CustomerIn(ctx, h.config.Store, in.Customer)
	})
	if err != nil {
		return nil, err
	}
	files, err := h.newSession(ctx).export(customer)
	return &rest.Reply[v1.Configuration]{Body: files}, err
}

type applyRequest struct {
	DryRun bool `query:"dryRun" doc:"Only report what would change"`
	Prune  bool `query:"prune" doc:"Remove the objects that a list of the files lacks"`
}

// maxAttempts is how often an apply starts again because others have changed its objects meanwhile.
const maxAttempts = 3

func (h *service) apply(ctx context.Context, in *applyRequest) (*rest.Reply[v1.ConfigurationReport], error) {
	files, err := filesOf(rest.Uploaded(ctx))
	if err != nil {
		return nil, err
	}
	ctx, end, err := h.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	// A database that has lost changes may equal the files now, and differ from them after the replay.
	if confirm := h.config.Database.ConfirmEdit; confirm != nil && h.config.Database.Do(ctx, confirm) != nil {
		return nil, backend.ErrUnavailable
	}
	for attempt := 1; ; attempt++ {
		s := h.newSession(ctx)
		s.prune = in.Prune
		switch err := s.apply(files, in.DryRun); {
		case err == nil:
			return s.reply(in.DryRun)
		case !errors.Is(err, sqlstore.ErrStale):
			return nil, err
		case attempt == maxAttempts:
			return nil, fmt.Errorf("%w; nothing was changed, so try again", err)
		}
	}
}

// maxFiles bounds the files and variables of a request. Its JSON has a comma for each.
const maxFiles = 500_000

// maxName bounds the name of a document, which each of its errors repeats.
const maxName = 1024

// filesOf reads a request's body.
func filesOf(upload []byte) (files v1.Configuration, _ error) {
	isJSON := bytes.HasPrefix(bytes.TrimSpace(upload), []byte("{")) && bytes.Contains(upload, []byte(`"documents"`))
	if !isJSON {
		return v1.Configuration{Documents: []string{MainFile}, Files: map[string][]byte{MainFile: upload}}, nil
	}
	if bytes.Count(upload, []byte(",")) > maxFiles {
		return files, problem.New(http.StatusRequestEntityTooLarge, "the limit is %d files and variables; apply them in parts", maxFiles)
	}
	if err := json.Unmarshal(upload, &files); err != nil {
		return files, problem.New(http.StatusBadRequest, "invalid body: %s; send YAML, or JSON as an export returns it", err)
	}
	if len(files.Documents) == 0 || slices.ContainsFunc(files.Documents, func(name string) bool { return files.Files[name] == nil }) {
		return files, problem.New(http.StatusUnprocessableEntity, "documents: name at least one, and only keys of files")
	}
	if slices.ContainsFunc(files.Documents, func(name string) bool { return len(name) > maxName }) {
		return files, problem.New(http.StatusUnprocessableEntity, "documents: a name has more than %d bytes; give shorter paths", maxName)
	}
	return files, nil
}

// namedErrors is how many errors a refusal has.
const namedErrors = 5

func (s *session) reply(dryRun bool) (*rest.Reply[v1.ConfigurationReport], error) {
	report := s.report
	if len(s.errors) > 0 {
		report = v1.ConfigurationReport{Errors: sorted(s.errors)}
	}
	if n := len(report.Errors); n > 0 && !dryRun {
		var first []string
		for _, e := range report.Errors[:min(n, namedErrors)] {
			first = append(first, e.String())
		}
		return nil, problem.New(http.StatusUnprocessableEntity, "nothing was changed; a dry run lists all errors (%d):\n%s", n,
			strings.Join(first, "\n"))
	}
	report.DryRun, report.Warnings, report.Changes = dryRun, sorted(s.warnings), append([]v1.ConfigurationChange{}, report.Changes...)
	for i := range report.Secrets {
		if dryRun {
			report.Secrets[i].Value = ""
		}
	}
	if (dryRun || len(report.Changes) == 0) && (s.isOperator() || !s.comparedSecret) { // "no changes" confirms a secret
		rest.SkipAudit(s.ctx)
	}
	rest.SetAuditObject(s.ctx, store.Object{Kind: "configuration"}, "")
	rest.ChangedOutsideStore(s.ctx, nil, body{"dryRun": dryRun, "added": report.Added, "changed": report.Changed, "removed": report.Removed})
	return &rest.Reply[v1.ConfigurationReport]{Body: report}, nil
}
