package sheets

import (
	"encoding/json"
	"errors"
	"net/http"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/api/internal/problem"
)

// Schema is the JSON schema of a request body. Rows are validated against it as HTTP requests are.
type Schema struct {
	registry huma.Registry
	body     *huma.Schema
}

// SchemaOf returns the schema of a request body of the given Go type.
func SchemaOf(registry huma.Registry, body reflect.Type) Schema {
	return Schema{registry, registry.Schema(body, false, "")}
}

// has reports whether the body may have a top-level field.
func (s Schema) has(field string) bool { return s.body.Properties[field] != nil }

// encode adds the defaults to a body, validates it, and returns its JSON.
func (s Schema) encode(body object) ([]byte, error) {
	for name, p := range s.body.Properties {
		if _, given := body[name]; !given && p.Default != nil {
			body[name] = p.Default
		}
	}
	text, err := json.Marshal(body)
	if err != nil {
		return nil, err
	}
	var plain any
	if err := json.Unmarshal(text, &plain); err != nil {
		return nil, err
	}
	var result huma.ValidateResult
	huma.Validate(s.registry, s.body, huma.NewPathBuffer(nil, 0), huma.ModeWriteToServer, plain, &result)
	if len(result.Errors) > 0 {
		if detail, ok := errors.AsType[*huma.ErrorDetail](result.Errors[0]); ok && detail.Location != "" {
			return nil, problem.New(http.StatusUnprocessableEntity, "%s: %s", detail.Location, detail.Message)
		}
		return nil, problem.New(http.StatusUnprocessableEntity, "%s", result.Errors[0])
	}
	return text, nil
}
