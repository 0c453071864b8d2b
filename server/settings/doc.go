// Package settings has the settings of a node, in one table (keys.go). Each key is a flag, an environment variable and
// a line of the configuration file, with one name, one description and one default. docs/operator/configuration.md is generated
// from the table. A renamed key is also accepted under its former name.
//
// A flag overrides the environment, the environment the file, and the file the default. An unknown key, or a value that
// cannot be read, is an error. It names the key, the value, where it came from, and the fix.
package settings
