// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"ferrite/node"
)

var update = flag.Bool("update", false, "write docs/reference/fields.md anew")

// The table of node fields is Ironic's own, row by row (testdata/node-fields.json: fields of ironic 7bc6aba).
func TestNodeFieldsAreIronics(t *testing.T) {
	data, err := os.ReadFile("testdata/node-fields.json")
	if err != nil {
		t.Fatal(err)
	}
	var rows []struct {
		Field, Create, Patch string
		Since                string `json:"min_microversion"`
		Short                bool   `json:"in_short_list"`
	}
	if err := json.Unmarshal(data, &rows); err != nil {
		t.Fatal(err)
	}
	if len(rows) != len(Nodes.Fields) || len(rows) != 69 {
		t.Errorf("the table has %d fields and Ironic %d, wanted 69", len(Nodes.Fields), len(rows))
	}
	for _, row := range rows {
		f, ok := Nodes.Field(row.Field)
		if !ok {
			t.Errorf("field %s is missing", row.Field)
			continue
		}
		got := fmt.Sprint(VersionString(f.Since), f.Create, f.Patch, f.Short)
		if want := fmt.Sprint(row.Since, row.Create != "no", row.Patch == "yes", row.Short); got != want {
			t.Errorf("field %s is (since create patch short) %s, wanted %s", row.Field, got, want)
		}
	}
}

// Every patchable field has a matching patch tag, so that the rules can copy it. Every tagged field is patchable, unless it changes in
// another way.
func TestPatchedFieldsHaveTags(t *testing.T) {
	tagged(t, Nodes, func(name string) bool { return strings.HasSuffix(name, "_interface") })
	tagged(t, Ports, nil, "internal_info")
	tagged(t, Chassis, nil)
	tagged(t, DeployTemplates, nil)
	tagged(t, Runbooks, nil, "traits")
	tagged(t, Allocations, nil, "state", "last_error", "selected")
	tagged(t, Portgroups, nil, "internal_info")
	tagged(t, VolumeConnectors, nil)
	tagged(t, VolumeTargets, nil, "project")
	tagged(t, InspectionRules, nil)
}

// tagged compares a table with the tags of its Go type. Some patchable fields need no tag (other); some tags are for changes by the
// conductor or by a route of their own (own).
func tagged[T any](t *testing.T, table *Table[T], other func(string) bool, own ...string) {
	t.Helper()
	known, patched := node.FieldsOf[T](), table.Patchable()
	for _, name := range patched {
		if _, ok := known[name]; !ok && (other == nil || !other(name)) {
			t.Errorf("PATCH may change /%s of a %s, and no Go field has the tag `patch:%q`", name, table.Resource, name)
		}
	}
	for name := range known {
		if slices.Contains(patched, name) == slices.Contains(own, name) {
			t.Errorf("a Go field of a %s has the tag `patch:%q`: wanted it to be changed by PATCH or in another way, found %v and %v", table.Resource, name,
				slices.Contains(patched, name), slices.Contains(own, name))
		}
	}
	for _, name := range own {
		if _, ok := known[name]; !ok {
			t.Errorf("%s of a %s is said to change in another way, and no Go field has the tag `patch:%q`", name, table.Resource, name)
		}
	}
}

// docs/reference/fields.md is made from the tables.
func TestDocs(t *testing.T) {
	var b bytes.Buffer
	b.WriteString("# Fields of the API\n\nThis page is made from the tables in [node/inventory/wire](../../node/inventory/wire); `go test ./node/inventory/wire -run Docs -update` writes it anew.\n")
	b.WriteString("*since* is the first microversion that shows and takes the field; *short* says that the plain list has it.\n")
	document(&b, "Nodes", Nodes)
	document(&b, "Ports", Ports)
	document(&b, "Port groups", Portgroups)
	document(&b, "Volume connectors", VolumeConnectors)
	document(&b, "Volume targets", VolumeTargets)
	document(&b, "Chassis", Chassis)
	document(&b, "Deploy templates", DeployTemplates)
	document(&b, "Runbooks", Runbooks)
	document(&b, "Inspection rules", InspectionRules)
	document(&b, "Allocations", Allocations)
	document(&b, "Drivers", Drivers)
	document(&b, "Conductors", Conductors)
	document(&b, "BIOS settings", BIOSSettings)
	document(&b, "Firmware components", FirmwareComponents)
	document(&b, "History", History)
	const file = "../../../docs/reference/fields.md"
	if *update {
		if err := os.MkdirAll("../../../docs", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	have, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(have, b.Bytes()) {
		t.Errorf("%s does not say what the tables say: run go test ./node/inventory/wire -run Docs -update", file)
	}
}

func document[T any](b *bytes.Buffer, title string, t *Table[T]) {
	fmt.Fprintf(b, "\n## %s\n\n| field | since | type | POST | PATCH | short | sort key |\n|---|---|---|---|---|---|---|\n", title)
	mark := func(v bool) string { return map[bool]string{true: "yes"}[v] }
	for _, f := range t.Fields {
		kind := f.Type
		if f.Hidden {
			kind += ", written only"
		}
		fmt.Fprintf(b, "| %s | %s | %s | %s | %s | %s | %s |\n", f.Name, VersionString(f.Since), strings.ReplaceAll(kind, "|", "/"),
			mark(f.Create), mark(f.Patch), mark(f.Short), mark(f.Compare != nil))
	}
}
