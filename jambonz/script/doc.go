// Package script is a customer application without a server: a YAML file with the verbs for each hook. Verbs may have
// conditions, and their texts may use the application's variables and the call's fields. docs/integrator/applications.md describes
// the format. The package is pure.
//
// The scripts in examples are ready to use.
package script
