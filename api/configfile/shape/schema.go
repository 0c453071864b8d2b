package shape

// Schema is a JSON Schema of draft 7, which is the one that most editors know.
type Schema = map[string]any

// Ref refers to one of a schema's definitions.
func Ref(name string) Schema { return Schema{"$ref": "#/definitions/" + name} }

// AnyOf is a schema with alternatives.
func AnyOf(alternatives ...Schema) Schema { return Schema{"anyOf": alternatives} }

// ListOf is the schema of a list, which may be empty.
func ListOf(item Schema) Schema { return Schema{"type": []string{"array", "null"}, "items": item} }

// ObjectOf is the schema of a mapping that has no other keys.
func ObjectOf(properties Schema, required ...string) Schema {
	s := Schema{"type": []string{"object", "null"}, "properties": properties, "additionalProperties": false}
	if len(required) > 0 {
		s["required"] = required
	}
	return s
}

// Definitions returns those that the schemas of shapes refer to.
func Definitions() Schema {
	reference := ObjectOf(Schema{
		"env":  Schema{"type": "string", "description": "An environment variable of the command"},
		"file": Schema{"type": "string", "description": "A path, relative to this file"},
	})
	reference["type"], reference["minProperties"], reference["maxProperties"] = "object", 1, 1
	// An editor takes 0301 for a number, and no for a boolean.
	return Schema{"reference": reference, "text": AnyOf(Schema{"type": []string{"string", "number", "boolean"}}, Ref("reference"))}
}

// Schema describes the values that a Reader accepts.
func (s *Shape) Schema() Schema {
	schema := s.typeSchema()
	for _, name := range []string{"minimum", "maximum"} {
		if limit, has := s.limit(name); has {
			schema[name] = limit
		}
	}
	if doc := s.Tag.Get("doc"); doc != "" {
		schema["description"] = doc
	}
	return schema
}

func (s *Shape) typeSchema() Schema {
	switch s.Type {
	case Bool:
		return Schema{"enum": []any{true, false, "yes", "no", "on", "off"}}
	case Int:
		return Schema{"type": "integer"}
	case Decimal, Money:
		return Schema{"type": []string{"number", "string"}}
	case List:
		return AnyOf(ListOf(s.Element.Schema()), Schema{"type": []string{"string", "number"}})
	case Map:
		return Schema{"type": []string{"object", "null"}, "additionalProperties": s.Element.Schema()}
	case Object:
		properties, required := Schema{}, []string{}
		for _, m := range s.Members {
			properties[m.Key] = m.Schema()
			if m.Required {
				required = append(required, m.Key)
			}
		}
		return ObjectOf(properties, required...)
	}
	if choices := s.choices(); choices != nil {
		return Schema{"enum": choices}
	}
	return AnyOf(Ref("text")) // draft 7 ignores a description beside $ref
}
