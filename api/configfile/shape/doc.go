// Package shape converts between the values of a configuration file and the JSON values of the API. A [Shape] is derived from a field's
// Go type and tags in package v1. It reads the field (read.go), writes it (write.go), and describes it for editors (schema.go).
//
// Values are those of encoding/json: string, bool, float64, []any and map[string]any. Each has one normal form, so that two can be
// compared with reflect.DeepEqual.
package shape
