package configfile

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/conclave-voice/conclave/api/configfile/shape"
)

// SchemaText returns the JSON Schema of a configuration file, for editors.
func SchemaText() []byte {
	text, _ := json.MarshalIndent(fileSchema(), "", " ") // it has only JSON's values
	return append(text, '\n')
}

func fileSchema() shape.Schema {
	kinds, definitions := newCatalogue(), shape.Definitions()
	sections := func(at place, properties shape.Schema) shape.Schema {
		for _, k := range kinds.at(at) {
			if k.isSettings() {
				properties[k.key] = shape.ObjectOf(k.properties(""))
			} else {
				definitions[k.key] = shape.ObjectOf(k.properties(""), k.identity[0])
				properties[k.key] = shape.ListOf(shape.Ref(k.key))
			}
		}
		return properties
	}
	schema := shape.ObjectOf(sections(inCluster, shape.Schema{}))
	definitions[customersKey] = shape.ObjectOf(sections(inCustomer, kinds.find(customersKey, inCluster).properties("")), "name")
	schema["$schema"], schema["title"] = "http://json-schema.org/draft-07/schema#", "Conclave configuration"
	schema["patternProperties"], schema["definitions"] = shape.Schema{"^x-": shape.Schema{}}, definitions
	return schema
}

// properties returns the schemas of the keys below a prefix.
func (k *kind) properties(prefix string) shape.Schema {
	properties := shape.Schema{}
	for _, key := range k.keysBelow(prefix) {
		f := k.field(prefix + key)
		if f == nil {
			properties[key] = shape.ObjectOf(k.properties(prefix + key + "."))
			continue
		}
		schema := f.shape.Schema()
		description, _ := schema["description"].(string)
		switch {
		case f.secret:
			schema, description = shape.AnyOf(shape.Ref("reference"), shape.Schema{"const": ""}), "A secret. If it is absent, it keeps its value"
		case f.key == ratesKey:
			schema = shape.AnyOf(shape.ListOf(f.shape.Element.Schema()), shape.Ref("reference"))
		case f.refers != "" && f.member == "":
			description = "By name, from the " + f.refers
		}
		if description = cmp.Or(description, strings.ReplaceAll(f.usage, "`", "")); description != "" {
			schema["description"] = description
		}
		properties[key] = schema
	}
	return properties
}
