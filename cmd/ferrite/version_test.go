// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime/debug"
	"strings"
	"testing"

	"ferrite/internal/testkit/slow"
)

// The table of formats in docs/development/FORMATS.md matches this binary.
func TestFormatsAreDocumented(t *testing.T) {
	code, out, errOut := ferrite("version", "-o", "json")
	var a about
	if err := json.Unmarshal([]byte(out), &a); err != nil || code != 0 || len(a.Formats) != 6 {
		t.Fatalf("%d %v %s%s", code, err, out, errOut)
	}
	page, err := os.ReadFile("../../docs/development/FORMATS.md")
	if err != nil {
		t.Fatal(err)
	}
	_, table, ok := strings.Cut(string(page), "## What the data formats mean\n")
	table, _, ok2 := strings.Cut(table, "\n## ")
	told := map[string]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| (`[^|]*) \\| ([0-9, ]+) \\|").FindAllStringSubmatch(table, -1) {
		names, numbers := strings.Split(row[1], ", "), strings.Split(row[2], ", ")
		for i := range min(len(names), len(numbers)) {
			told[strings.Trim(names[i], "`")] = numbers[i]
		}
	}
	for what, n := range a.Formats {
		if told[what] != fmt.Sprint(n) {
			t.Errorf("format %s is %d, the page says %q", what, n, told[what])
		}
	}
	if !ok || !ok2 || len(told) != len(a.Formats) {
		t.Errorf("the page tells of %v, the binary of %v", told, a.Formats)
	}
	if _, text, _ := ferrite("version"); !strings.Contains(text, fmt.Sprintf("folder %d, log %d, peers %d, record %d", a.Formats["folder"], a.Formats["log"], a.Formats["peers"], a.Formats["record"])) {
		t.Errorf("version says %s", text)
	}
}

// TestBuildsAreToldApart: a package of a newer commit is newer for dpkg, and the release is newer than all on the way to it.
func TestBuildsAreToldApart(t *testing.T) {
	slow.Test(t, "it needs dpkg")
	settings := func(at, hash string) *debug.BuildInfo {
		return &debug.BuildInfo{Settings: []debug.BuildSetting{{Key: "vcs.time", Value: at}, {Key: "vcs.revision", Value: hash}}}
	}
	order := []string{
		"0.1.0",
		"0.2.0~git202612270701.fffffff", // as the packages of 0.2.0 and 0.3.0 are named
		"0.10.0",
		between(stamp(nil)),
		next + "~git20261217.fffffff", // as builds were named at first
		between(stamp(settings("2026-12-17T23:59:00-05:00", "ffffffffffff"))),
		between(stamp(settings("2026-12-18T05:10:00Z", "0123456abcde"))), // later on the same day
		between(stamp(settings("2026-12-19T00:00:00Z", "0123456abcde"))),
		next,
	}
	if want := next + "~git202612180459.fffffff"; order[5] != want {
		t.Errorf("a build is %s, wanted %s", order[5], want)
	}
	for i := 1; i < len(order); i++ {
		if out, err := exec.Command("dpkg", "--compare-versions", order[i-1], "lt", order[i]).CombinedOutput(); err != nil {
			t.Errorf("%s is not older than %s: %v %s", order[i-1], order[i], err, out)
		}
	}
}
