// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

// checkout is the root of the repository.
var checkout = os.DirFS("../..")

// ourPackages parses the module once for the tests that only read its packages.
var ourPackages = sync.OnceValues(func() (map[string][]source, error) {
	packages, _, err := parse(checkout)
	return packages, err
})

// TestHouse checks every Go file of the module against the map in archmap_test.go.
func TestHouse(t *testing.T) {
	wrong, err := check(checkout)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range wrong {
		t.Error(w)
	}
}

// TestMapNamesOnlyWhatExists: a pattern that matches no package would check nothing.
func TestMapNamesOnlyWhatExists(t *testing.T) {
	packages, err := ourPackages()
	if err != nil {
		t.Fatal(err)
	}
	patterns := slices.Concat(purity.packages, nameless.packages, verbless)
	for _, b := range bans {
		patterns = slices.Concat(patterns, b.from, b.to)
	}
	for _, f := range fences {
		patterns = append(patterns, f.only...)
	}
	for pkg := range packages {
		patterns = slices.DeleteFunc(patterns, func(pattern string) bool { return match([]string{pattern}, pkg) != "" })
	}
	if len(patterns) > 0 {
		t.Errorf("archmap_test.go names %q, which match no package", patterns)
	}
	if _, err := fs.Stat(checkout, nameless.list); err != nil {
		t.Error(err)
	}
}

// TestCheckSeesEveryPackage: a walk that found no packages would pass every check.
func TestCheckSeesEveryPackage(t *testing.T) {
	packages, err := ourPackages()
	if err != nil {
		t.Fatal(err)
	}
	for _, pkg := range []string{"test/repository", "node", "bmc/ipmi", "cmd/ferrite", "internal/config"} {
		if len(packages[pkg]) == 0 {
			t.Errorf("no file of package %q was read", pkg)
		}
	}
}

// TestPlantedViolations: each rule is broken once in a tree that is otherwise good, and the one thing wrong is found.
func TestPlantedViolations(t *testing.T) {
	for _, c := range []struct{ name, file, text, want string }{
		{"nothing", "node/a.go", "package node\n\nimport \"strings\"\n\nvar _ = strings.ToUpper", ""},
		{"upwards", "bmc/a.go", "package bmc\n\nimport _ \"ferrite/actors\"", "bmc/a.go:6:8: bmc may not import actors: imports point down"},
		{"downwards", "actors/a.go", "package actors\n\nimport _ \"ferrite/bmc\"", ""},
		{"upwards within internal", "internal/config/a.go", "package config\n\nimport _ \"ferrite/internal/sim\"", "imports point down"},
		{"downwards within internal", "internal/sim/a.go", "package sim\n\nimport _ \"ferrite/internal/config\"", ""},
		{"a driver by its referee", "internal/sim/a.go", "package sim\n\nimport _ \"ferrite/bmc/ipmi\"", "internal/sim may not import bmc/ipmi: "},
		{"actors by the API", "httpapi/a.go", "package httpapi\n\nimport _ \"ferrite/actors\"", "httpapi may not import actors: "},
		{"a driver by another", "bmc/ipmi/a.go", "package ipmi\n\nimport _ \"ferrite/bmc/fake\"", "bmc/ipmi may not import bmc/fake: "},
		{"a driver's own part", "bmc/ipmi/a.go", "package ipmi\n\nimport _ \"ferrite/bmc/ipmi/engine\"", ""},
		{"a driver by a user of its contract", "actors/a.go", "package actors\n\nimport _ \"ferrite/bmc/ipmi\"", "actors may not import bmc/ipmi: "},
		{"a store by a user of its contract", "httpapi/a.go", "package httpapi\n\nimport _ \"ferrite/persistence/raftstore\"", "httpapi may not import persistence/raftstore: "},
		{"a test double in the product", "cluster/conductor/a.go", "package conductor\n\nimport _ \"ferrite/persistence/memory\"", "conductor may not import persistence/memory: "},
		{"a simulator in the product", "cluster/conductor/a.go", "package conductor\n\nimport _ \"ferrite/internal/sim\"", "conductor may not import internal/sim: "},
		{"a group of commands by another", "cmd/ferrite/internal/try/demo/doc.go", "// Package demo is good.\npackage demo\n\nimport _ \"ferrite/cmd/ferrite/internal/machines/node\"", "belongs into cli"},
		{"a command by what they share", "cmd/ferrite/internal/cli/ui/doc.go", "// Package ui is good.\npackage ui\n\nimport _ \"ferrite/cmd/ferrite/internal/machines/node\"", "knows none of them"},
		{"the rules by their judge", "test/safety/internal/laws/doc.go", "// Package laws is good.\npackage laws\n\nimport _ \"ferrite/node\"", "the judge shares no code"},
		{"under another name", "node/a.go", "package node\n\nimport b \"ferrite/bmc\"\n\nvar _ b.Driver", "node may not import bmc: "},
		{"on another system", "bmc/a_windows.go", "package bmc\n\nimport _ \"ferrite/actors\"", "bmc may not import actors: "},
		{"in the root", "doc.go", "// Package ferrite is misplaced.\npackage ferrite", ": lies in none of the folders"},
		{"a verb in the API", "httpapi/a.go", "package httpapi\n\nfunc f(verb string) bool { return verb == \"rebuild\" }", `compares with the verb "rebuild"`},
		{"tests are exempt", "node/a_test.go", "package node\n\nimport _ \"ferrite/conductor\"\nimport _ \"os\"", ""},
		{"testdata is no code", "node/testdata/a.go", "package rubbish", ""},

		{"raft", "actors/a.go", "package actors\n\nimport _ \"github.com/hashicorp/raft\"", "github.com/hashicorp/raft is for persistence/archive, "},
		{"raft where it belongs", "persistence/raftstore/a.go", "package raftstore\n\nimport _ \"github.com/hashicorp/raft\"", ""},
		{"badger by version", "cluster/conductor/a.go", "package conductor\n\nimport _ \"github.com/dgraph-io/badger/v4\"", "github.com/dgraph-io/badger is for persistence/storage alone: "},
		{"go-ipmi", "bmc/a.go", "package bmc\n\nimport _ \"github.com/bougou/go-ipmi/pkg/types\"", "github.com/bougou/go-ipmi is for bmc/ipmi, internal/sim alone: "},
		{"protoactor", "cluster/conductor/a.go", "package conductor\n\nimport _ \"github.com/asynkron/protoactor-go/actor\"", "protoactor-go is for actors, cluster alone: "},
		{"NATS", "actors/a.go", "package actors\n\nimport _ \"github.com/nats-io/nats.go\"", "github.com/nats-io is for notify, notify/embedded alone: "},
		{"a longer name is another module", "actors/a.go", "package actors\n\nimport _ \"github.com/nats-iodine/x\"", ""},

		{"network in the rules", "node/a.go", "package node\n\nimport _ \"net\"", "node may not import net: "},
		{"disk in the rules", "node/inventory/a.go", "package inventory\n\nimport _ \"os\"", "inventory may not import os: "},
		{"chance in the rules", "node/a.go", "package node\n\nimport _ \"math/rand/v2\"", "node may not import math/rand/v2: "},
		{"library in the rules", "node/a.go", "package node\n\nimport _ \"github.com/google/uuid\"", "node may not import github.com/google/uuid: "},
		{"clock", "node/a.go", "package node\n\nimport \"time\"\n\nvar _ = time.Now()", "node/a.go:8:9: time.Now: "},
		{"clock as a value", "node/a.go", "package node\n\nimport \"time\"\n\nvar _ = time.Since", "time.Since: "},
		{"clock by another name", "node/inventory/a.go", "package inventory\n\nimport t \"time\"\n\nfunc f() { t.Sleep(1) }", "time.Sleep: "},
		{"durations are no clock", "node/a.go", "package node\n\nimport \"time\"\n\nconst d = 2 * time.Second", ""},
		{"a clock where it is allowed", "actors/a.go", "package actors\n\nimport \"time\"\n\nvar _ = time.Now()", ""},
		{"goroutine in the rules", "node/a.go", "package node\n\nfunc f() { go f() }", "go statement: "},
		{"dot import in the rules", "node/a.go", "package node\n\nimport . \"time\"\n\nvar _ = Now()", "a dot import hides"},

		{"a driver's name in the rules", "node/a.go", "package node\n\nfunc f(s string) bool { return s != \"ipmitool\" }", "node/a.go:6:37: compares with the name \"ipmitool\": "},
		{"in a switch", "actors/a.go", "package actors\n\nfunc f(s string) {\n\tswitch s {\n\tcase \"noop\":\n\t}\n}", "compares with the name \"noop\": "},
		{"in a table", "httpapi/a.go", "package httpapi\n\nvar _ = map[string]int{\"fake\": 1}", "compares with the name \"fake\": "},
		{"in a search", "httpapi/a.go", "package httpapi\n\nimport \"strings\"\n\nfunc f(s string) bool { return strings.HasPrefix(s, \"no-\") }", "compares with the name \"no-\": "},
		{"where the names are", "node/driver_hardware.go", "package node\n\nfunc f(s string) bool { return s != \"ipmitool\" }", ""},
		{"where drivers are known", "cluster/conductor/a.go", "package conductor\n\nvar _ = map[string]int{\"fake\": 1}", ""},

		{"a new folder", "helpers/doc.go", "// Package helpers is of no use.\npackage helpers", "helpers: lies in none of the folders"},
		{"a new library", "internal/helpers/doc.go", "// Package helpers is of no use.\npackage helpers", "internal/helpers: lies in none of the folders"},
		{"no package comment", "httpapi/web/a.go", "package web", "web: has no package comment"},
		{"comment on the wrong name", "httpapi/web/a.go", "// Package site is the site.\npackage web", "web: has no package comment"},
		{"package comment in a test", "httpapi/web/a_test.go", "// Package web is the site.\npackage web", "web: has no package comment"},
		{"command comment", "cmd/ferrite/a.go", "// Command ferrite is it.\npackage main", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			tree := goodTree()
			tree[c.file] = &fstest.MapFile{Data: []byte(header + c.text + "\n")}
			expect(t, tree, c.want)
		})
	}
}

func TestPlantedFullFolder(t *testing.T) {
	tree := goodTree()
	for i := range mostEntries + 1 {
		expect(t, tree, "")
		tree[fmt.Sprintf("actors/p%d/deep/doc.go", i)] = &fstest.MapFile{Data: []byte(header + "// Package deep is good.\npackage deep\n")}
	}
	expect(t, tree, "actors: holds 16 folders")
}

// TestPlantedHeaders: the header is two lines, and an empty one after them.
func TestPlantedHeaders(t *testing.T) {
	const want = "node/a_test.go: wanted the two lines of copyright and license"
	for _, c := range []struct{ text, want string }{
		{header + "package node\n", ""},
		{"package node\n", want},
		{strings.TrimSuffix(header, "\n") + "package node\n", want},
		{"\n" + header + "package node\n", want},
		{strings.Replace(header, "2026", "2025", 1) + "package node\n", want},
	} {
		tree := goodTree()
		tree["node/a_test.go"] = &fstest.MapFile{Data: []byte(c.text)} // tests are not exempt from this one
		expect(t, tree, c.want)
	}
}

// goodTree has a package comment for a few packages and nothing wrong.
func goodTree() fstest.MapFS {
	tree := fstest.MapFS{}
	for _, pkg := range []string{"node", "node/inventory", "bmc", "bmc/ipmi", "internal/sim", "httpapi", "actors", "cluster/conductor", "persistence", "persistence/raftstore", "internal/config"} {
		name := path.Base(pkg)
		tree[pkg+"/doc.go"] = &fstest.MapFile{Data: []byte(header + "// Package " + name + " is good.\npackage " + name + "\n")}
	}
	return tree
}

// expect requires exactly one violation that contains want, or none if want is "".
func expect(t *testing.T, tree fs.FS, want string) {
	t.Helper()
	wrong, err := check(tree)
	if err != nil {
		t.Fatal(err)
	}
	switch {
	case want == "" && len(wrong) > 0:
		t.Errorf("found %q in a good tree", wrong)
	case want != "" && (len(wrong) != 1 || !strings.Contains(wrong[0], want)):
		t.Errorf("found %q, wanted %q alone", wrong, want)
	}
}
