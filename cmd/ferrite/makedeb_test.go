// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"ferrite/internal/testkit/slow"
)

// TestDebIsNamedByTheBinaryInIt: "make deb" in a fresh clone, and where an older build lies about, gives the package the version
// of the binary that it has just built. With another one apt says that it is the newest already, or refuses it.
func TestDebIsNamedByTheBinaryInIt(t *testing.T) {
	slow.Test(t, "it needs make and a shell")
	makefile, err := filepath.Abs("../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	for name, before := range map[string]string{"fresh clone": "", "older build": "0.1.0"} {
		dir := t.TempDir()
		write := func(name, text string) {
			if err := os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o750); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		write("new", "echo 'ferrite 0.2.0 (go, linux/amd64), built just now'; echo data formats: log 2\n")
		write("go", `case "$1" in build) mkdir -p bin && cp new bin/ferrite;; env) echo amd64;; esac`+"\n")
		write("nfpm", `echo "$VERSION $ARCH" > named; echo > "bin/ferrite_${VERSION}_$ARCH.deb"`+"\n")
		write("scripts/package-docs", "")
		if before != "" {
			write("bin/ferrite", "echo 'ferrite "+before+" (go, linux/amd64), built long ago'; echo data formats: log 1\n")
			write("bin/ferrite_"+before+"_amd64.deb", "")
		}
		out, err := exec.Command("make", "-C", dir, "-f", makefile, "deb", "GO=./go", "NFPM=./nfpm").CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}
		if named, err := os.ReadFile(filepath.Join(dir, "named")); err != nil || string(named) != "0.2.0 amd64\n" {
			t.Errorf("%s: the package is named %q, %v: wanted version 0.2.0 for amd64\n%s", name, named, err, out)
		}
		// docs/guides/UPGRADE.md installs bin/ferrite_*.deb, which has to be one.
		if packages, err := filepath.Glob(filepath.Join(dir, "bin/ferrite_*.deb")); err != nil || len(packages) != 1 {
			t.Errorf("%s: %v, %v: wanted the new package alone", name, packages, err)
		}
	}
}
