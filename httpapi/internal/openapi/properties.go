// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package openapi

import (
	_ "embed"
	"strings"
)

//go:embed properties.txt
var propertiesFile string

// propertyTexts are the descriptions in that file, by object and property: "Job.counts.total".
type propertyTexts map[string]string

func readPropertyTexts() propertyTexts {
	texts := propertyTexts{}
	var objects []string
	for line := range strings.SplitSeq(propertiesFile, "\n") {
		if strings.HasPrefix(line, "[") {
			objects = strings.Fields(strings.Trim(line, "[]"))
		} else if name, text, found := strings.Cut(line, ": "); found {
			for _, object := range objects {
				texts[object+"."+name] = text
			}
		}
	}
	return texts
}

// describe gives the properties in and below a schema their descriptions, and returns it.
func (t propertyTexts) describe(object string, s Schema) Schema {
	members, _ := s["properties"].(Schema)
	for name, member := range members {
		described, ok := member.(Schema)
		if !ok { // true, which allows any value
			described = Schema{}
		}
		members[name] = t.describe(object+"."+name, described)
		if text := t[object+"."+name]; text != "" {
			described["description"] = text
		}
	}

	choices, _ := s["anyOf"].([]Schema)
	for _, choice := range choices {
		t.describe(object, choice)
	}
	for _, key := range []string{"items", "additionalProperties"} {
		if inner, ok := s[key].(Schema); ok {
			t.describe(object, inner)
		}
	}
	return s
}
