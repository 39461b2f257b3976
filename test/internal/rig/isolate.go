// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rig

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"
)

const isolatedVariable = "NEMESIS_NETNS"

// Isolated reports whether this process has a network and mounts of its own, where it may do what it likes.
func Isolated() bool { return os.Getenv(isolatedVariable) != "" }

// Unshare returns the flags with which the program unshare can isolate a process here, or the reason why it cannot.
func Unshare() (flags []string, err error) {
	for _, flags = range [][]string{{"-n", "-m"}, {"-r", "-n", "-m"}} { // an unprivileged user can be root in a user namespace
		out, failed := exec.Command("unshare", append(flags, "ip", "link", "add", "name", "probe0", "type", "bridge")...).CombinedOutput()
		if failed == nil {
			return flags, nil
		}
		err = fmt.Errorf("network namespaces need root or user namespaces: unshare %v: %w %s", flags, failed, out)
	}
	return nil, err
}

// Again returns the command that runs a test once more, in an isolated process.
func Again(t *testing.T, unshare []string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	require.NoError(t, err)
	c := exec.Command("unshare", append(unshare, self, "-test.run", "^"+t.Name()+"$", "-test.v", "-test.count=1", "-test.timeout=0")...)
	c.Env = append(os.Environ(), isolatedVariable+"=1")
	return c
}
