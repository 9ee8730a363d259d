package scenarios

type schema map[string]any

func objectSchema(fields []field) schema {
	properties, required := schema{}, []string{}
	for _, f := range fields {
		property := f.value.schema()
		property["description"] = f.doc
		if f.value.preset != nil && f.value.preset() != "" {
			property["description"] = f.doc + " Default: " + f.value.preset() + "."
		}
		properties[f.key] = property
		if f.required {
			required = append(required, f.key)
		}
	}
	s := schema{"type": "object", "additionalProperties": false, "properties": properties}
	if len(required) > 0 {
		s["required"] = required
	}
	return s
}

func variantSchema(v variant) schema {
	s := objectSchema(v.fields)
	s["description"] = v.doc
	s["properties"].(schema)["kind"] = schema{"const": v.kind, "description": v.doc}
	return s
}

func sourceSchema(use sourceUse) schema {
	var d sourceDraft
	return schema{"anyOf": []schema{anyText().schema, objectSchema(sourceFields(&d, use))}}
}
