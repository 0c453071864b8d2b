// Package syntax parses the YAML of configuration files, within limits, and keeps the file and the line of each value.
//
// It gives no value a type. A scalar stays the text that was written, so 0301, +49 and no need no quotes. Package shape reads that text
// by the type of its field.
package syntax
