// Package script is an application without a server: a YAML file with the verbs for each hook. Verbs may have conditions, and
// their texts the variables of the application and the facts of the call. docs/applications.md has the format. It is pure.
//
// The files in examples are ready to be used.
package script
