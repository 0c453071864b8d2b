package problem

import (
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/validation"
)

// violations gives the messages of the schema's validator their codes, as it reports only text. The first match wins.
var violations = []struct {
	format, code string
	limit        string // the name of the number in the message
}{
	{format: "expected length >= 1", code: "required"},
	{format: "expected array length >= 1", code: "required"},
	{format: "required %s parameter is missing", code: "required"},
	{format: validation.MsgExpectedMinLength, code: "min-length", limit: "min"},
	{format: validation.MsgExpectedMaxLength, code: "max-length", limit: "max"},
	{format: validation.MsgExpectedMinimumNumber, code: "minimum", limit: "min"},
	{format: validation.MsgExpectedMaximumNumber, code: "maximum", limit: "max"},
	{format: validation.MsgExpectedMaxItems, code: "max-items", limit: "max"},
	{format: validation.MsgExpectedMaxProperties, code: "max-items", limit: "max"},
	{format: validation.MsgExpectedArrayItemsUnique, code: "duplicate"},
	{format: validation.MsgExpectedInteger, code: "integer"},
	{format: validation.MsgExpectedOneOf, code: "choice"},
	{format: validation.MsgExpectedRFC3339Date, code: "date"},
	{format: validation.MsgExpectedRFC3339DateTime, code: "date-time"},
	{format: validation.MsgExpectedRFC3986URI, code: "url"},
	// These end in the patternDescription of a field.
	{format: "expected string to be characters that need no escaping in a SIP URI", code: "username"},
	{format: "expected string to be a SIP user name", code: "username"},
	{format: "expected string to be 4 to 12 digits%s", code: "access-code"},
	{format: "expected string to be a decimal%s", code: "amount"},
	{format: "expected string to be a tag%s", code: "language"},
	{format: "expected string to be letters, digits, spaces and . _ @ -", code: "plain-name"},
	{format: "expected string to %s", code: "format"},
}

// Violations returns a reason for each error of the schema's validator.
func Violations(details []*huma.ErrorDetail) (reasons []ErrorReason) {
	for _, detail := range details {
		reasons = append(reasons, violation(detail))
	}
	return reasons
}

func violation(detail *huma.ErrorDetail) ErrorReason {
	_, field, _ := strings.Cut(detail.Location, ".") // after body, query or path
	if name, missing := argument(validation.MsgExpectedRequiredProperty, detail.Message); missing {
		return ErrorReason{Field: strings.TrimPrefix(field+"."+name, "."), Code: "required"}
	}
	for _, v := range violations {
		if text, matches := argument(v.format, detail.Message); matches {
			reason := ErrorReason{Field: field, Code: v.code}
			if limit, err := strconv.ParseFloat(text, 64); err == nil && v.limit != "" {
				reason.Values = map[string]any{v.limit: limit}
			}
			return reason
		}
	}
	return ErrorReason{Field: field}
}

// argument reports whether a message was made from a format with at most one verb, and returns the text in the verb's place.
func argument(format, message string) (string, bool) {
	before, after, hasVerb := strings.Cut(format, "%")
	if !hasVerb {
		return "", message == format
	}
	rest, begins := strings.CutPrefix(message, before)
	text, ends := strings.CutSuffix(rest, after[1:])
	return text, begins && ends
}
