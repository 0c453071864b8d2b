package problem

import (
	"net/http"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/conclave-voice/conclave/internal/refusal"
)

// Document is a problem with the extension member reasons (RFC 9457, section 3.2). They are not part of errors, because clients print
// those after the detail, and would say everything twice.
type Document struct {
	huma.ErrorModel
	Reasons []ErrorReason `json:"reasons,omitempty"`
}

// ErrorReason is what a form needs to show an error beside its field, in words of its own.
type ErrorReason struct {
	Field  string         `json:"field,omitempty" doc:"The parameter, or the field's path in the body or its end" example:"schedule.zone"`
	Code   string         `json:"code,omitempty" doc:"It keeps its meaning in later releases, which may add others" example:"taken"`
	Values map[string]any `json:"values,omitempty" doc:"Details that depend on the code, such as max"`
}

// WithReason adds the mark of err, if it has one, to the response that was made from err.
func WithReason(response huma.StatusError, err error) huma.StatusError {
	mark := refusal.Of(err)
	model, ok := response.(*huma.ErrorModel)
	if !ok || model.Status >= http.StatusInternalServerError && mark.Code == "" || mark.Field == "" && mark.Code == "" {
		return response
	}
	reason := ErrorReason{Field: Excerpt(mark.Field), Code: mark.Code, Values: map[string]any{}}
	for name, value := range mark.Values {
		if text, is := value.(string); is {
			value = Excerpt(text)
		}
		reason.Values[name] = value
	}
	return &Document{ErrorModel: *model, Reasons: []ErrorReason{reason}}
}

// Describe adds the reasons to the schema of errors in an OpenAPI document.
func Describe(schemas huma.Registry) {
	schemas.Schema(reflect.TypeFor[huma.ErrorModel](), false, "").Properties["reasons"] = &huma.Schema{
		Type: huma.TypeArray, Items: schemas.Schema(reflect.TypeFor[ErrorReason](), true, ""),
		Description: "The fields at fault, and why: one for each of the errors, or else at most one for the detail",
	}
}
