// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type jsonObject = map[string]any

func openAPIAsJSON(t *testing.T) (doc jsonObject) {
	w, _ := withChassis(t)
	require.NoError(t, json.Unmarshal([]byte(w.want(200, "GET", "/openapi.json", "").text), &doc))
	return doc
}

func below(value any, keys ...string) jsonObject {
	object, _ := value.(jsonObject)
	for _, key := range keys {
		object, _ = object[key].(jsonObject)
	}
	return object
}

// ownProperties returns the description of each property that Ferrite's own routes lead to, by its name in properties.txt.
func ownProperties(doc jsonObject) map[string]any {
	found, seen := map[string]any{}, map[string]bool{}
	var walk func(at string, value any)
	walk = func(at string, value any) {
		list, _ := value.([]any)
		for _, item := range list {
			walk(at, item)
		}
		for key, inner := range below(value) {
			switch target, _ := inner.(string); {
			case key == "$ref" && !seen[target]:
				seen[target] = true
				walk(path.Base(target), below(doc, strings.Split(target, "/")[1:]...))
			case key == "properties":
				for name, member := range below(inner) {
					found[at+"."+name] = below(member)["description"]
					walk(at+"."+name, member)
				}
			default:
				walk(at, inner)
			}
		}
	}

	for route, item := range below(doc, "paths") {
		if strings.HasPrefix(route, "/v1/x/") {
			walk(strings.TrimPrefix(route, "/v1"), item)
		}
	}
	return found
}

func TestOpenAPIDescribesEachPropertyOfOurRoutes(t *testing.T) {
	found := ownProperties(openAPIAsJSON(t))
	assert.Greater(t, len(found), 700)
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if found[name] == nil {
			t.Errorf("%s has no line in internal/openapi/properties.txt", name)
		}
	}

	file, err := os.ReadFile("internal/openapi/properties.txt")
	require.NoError(t, err)
	used := slices.Collect(maps.Values(found))
	for _, line := range regexp.MustCompile(`(?m)^\w+: (.*)$`).FindAllStringSubmatch(string(file), -1) {
		if !slices.Contains(used, any(line[1])) {
			t.Errorf("no property has the line %q", line[0])
		}
	}
}

func TestOpenAPIDescribesEachOfOurHeaders(t *testing.T) {
	components := below(openAPIAsJSON(t), "components")
	described := map[any]bool{}
	add := func(name, header any) {
		assert.NotEmpty(t, below(header)["description"], name)
		described[name] = true
	}
	for _, header := range below(components, "parameters") {
		add(below(header)["name"], header)
	}
	for _, headers := range []jsonObject{below(components, "headers"), below(components, "responses", "Error", "headers")} {
		for name, header := range headers {
			add(name, header)
		}
	}

	described["Ferrite-Refused"] = true // it never leaves the server
	header, root := regexp.MustCompile(`"(Ferrite-[\w-]+)"`), os.DirFS("..")
	for _, folder := range []string{"httpapi", "client", "node/inventory/wire", "internal/errcode"} {
		require.NoError(t, fs.WalkDir(root, folder, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(file, ".go") || strings.HasSuffix(file, "_test.go") {
				return err
			}
			source, err := fs.ReadFile(root, file)
			for _, name := range header.FindAllStringSubmatch(string(source), -1) {
				assert.True(t, described[name[1]], "/openapi.json lacks the header %s of %s", name[1], file)
			}
			return err
		}))
	}
}
