// Package manual generates the files that are packaged with Conclave, from its commands and settings: man pages, shell
// completion, and a configuration file.
package manual
