// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"ferrite/test/internal/rig"
)

// inOwnNet runs the test again in a process with a network and mounts of its own; false = that is not allowed here, or this is that process.
func inOwnNet(t *testing.T) bool {
	t.Helper()
	if rig.Isolated() {
		return false
	}
	if os.Getenv(switchVariable) != "" {
		t.Logf("%s: no network namespaces, partitions are made by a switch in the transports", switchVariable)
		return false
	}
	own, err := rig.Unshare()
	if err != nil {
		t.Logf("partitions are made by a switch in the transports: %v", err)
		return false
	}
	c := rig.Again(t, own)
	c.Env = append(c.Env, "FERRITE_BIN="+absolute(t, binary))
	log, err := os.CreateTemp("", "ferrite-nemesis-*.log")
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	c.Stdout, c.Stderr = log, log
	err = c.Run()
	text, _ := os.ReadFile(log.Name())
	short := strings.Builder{}
	for line := range strings.Lines(string(text)) {
		if !strings.Contains(line, `{"time":`) {
			short.WriteString(line)
		}
	}
	if err != nil {
		t.Fatalf("in its own network: %v; everything that the conductors said is in %s\n%s", err, log.Name(), short.String())
	}
	t.Log(short.String())
	_ = os.Remove(log.Name())
	return true
}

func absolute(t *testing.T, file string) string {
	t.Helper()
	full, err := filepath.Abs(file)
	if err != nil {
		t.Fatal(err)
	}
	return full
}
