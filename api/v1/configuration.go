package v1

import (
	"fmt"
)

// MaxConfiguration is the limit of a Configuration's JSON in a request, in bytes.
const MaxConfiguration = 128 << 20

// Configuration is a set of configuration files, with the files and environment variables that they refer to.
type Configuration struct {
	Documents []string `json:"documents" doc:"The names of the files that are the configuration's YAML"`
	// Files are by their paths, with slashes. A relative path in a document is joined to the document's folder.
	Files       map[string][]byte `json:"files" doc:"The contents by path. A document's paths are relative to its folder"`
	Environment map[string]string `json:"environment,omitempty" doc:"The variables that the documents refer to"`
	Warnings    []string          `json:"warnings,omitempty" readOnly:"true"`
}

// ConfigurationReport is the result of applying a configuration, or of a dry run.
type ConfigurationReport struct {
	DryRun       bool                   `json:"dryRun"`
	Added        int                    `json:"added"`
	Changed      int                    `json:"changed"`
	Removed      int                    `json:"removed"`
	Changes      []ConfigurationChange  `json:"changes" doc:"Consecutive numbers may share one"`
	FurtherRates int                    `json:"furtherRates" doc:"Changes that are only counted, beyond 100 rates of each tariff"`
	Unlisted     int                    `json:"unlisted" doc:"Objects that the files lack, and that prune would remove"`
	Errors       []ConfigurationProblem `json:"errors,omitempty" doc:"Only in a dry run. With any, no changes are listed"`
	Warnings     []ConfigurationProblem `json:"warnings,omitempty"`
	Secrets      []GeneratedSecret      `json:"secrets,omitempty" doc:"Those that the node has generated. A dry run has no values"`
}

// MaxListedRates bounds the changes of one tariff in a ConfigurationReport.
const MaxListedRates = 100

// ConfigurationObject names an object in a report.
type ConfigurationObject struct {
	Kind     string `json:"kind" example:"sip-users"`
	Customer string `json:"customer,omitempty" doc:"Its name"`
	Name     string `json:"name,omitempty"`
}

// ConfigurationChange is the change of one object. Its fields have the keys of the configuration file.
type ConfigurationChange struct {
	Action string `json:"action" enum:"add,change,remove"`
	ConfigurationObject
	Fields []FieldChange `json:"fields,omitempty"`
}

// GeneratedSecret is a secret of a new object. It is shown only once.
type GeneratedSecret struct {
	ConfigurationObject
	Value string `json:"value,omitempty"`
}

// ConfigurationProblem is an error or a warning about a configuration file.
type ConfigurationProblem struct {
	File    string `json:"file,omitempty"`
	Line    int    `json:"line,omitempty"`
	Message string `json:"message"`
}

// String returns the problem in the form that editors follow: FILE:LINE: MESSAGE.
func (p ConfigurationProblem) String() string {
	switch {
	case p.File == "":
		return p.Message
	case p.Line == 0:
		return p.File + ": " + p.Message
	}
	return fmt.Sprintf("%s:%d: %s", p.File, p.Line, p.Message)
}
