// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/slow"
	"ferrite/internal/testwait"
)

// The commands that the demo suggests work, and so do inspection and deployment with both protocols.
func TestDemoShowsHardwareAndInstallsAnyMachine(t *testing.T) {
	slow.Test(t, "it waits for simulated machines to boot")
	t.Parallel()
	p := runAs(t, binary, []string{"TMPDIR=" + t.TempDir()}, "demo", "--bmcs", "20", "--for", "10m",
		"--api-listen", "127.0.0.1:0", "--nats-listen", "127.0.0.1:0", "--sim-listen", "0.0.0.0:0", "--sim-control", "127.0.0.1:0")
	testwait.Within(t, longPatience, "the demo is ready", func() bool { return strings.Contains(p.out.String(), "Ctrl-C ends") })
	suggested := regexp.MustCompile(`(?m) node (.*) --api (\S+)$`).FindAllStringSubmatch(p.out.String(), -1)
	wanted := []string{"active: r01n01", "leaf01", "2.9.4", "Power supply 2: input lost", "r01n[19-20]"}
	require.Len(t, suggested, len(wanted))
	ask := func(line, want string) string {
		return must(t, want, strings.Fields("node "+strings.ReplaceAll(line, "'", "")+" --api "+suggested[0][2])...)
	}
	baseline := func(line, want string) { must(t, want, strings.Fields("baseline "+line+" --api "+suggested[0][2])...) }
	baseline("diff", "2 different")
	baseline("apply c100 --dry-run", "would be accepted: r01n[19-20]")
	baseline("capture mine r01n16", `version: "2.10.1"`)
	testwait.Until(t, "the first health checks", func() bool { return strings.Contains(ask("problems", ""), wanted[3]) })
	for i, m := range suggested {
		ask(m[1], wanted[i])
	}
	require.NotContains(t, ask("firmware", "2.10.1"), "2.9.4")
	baseline("diff --refresh --exit-code", "5 equal")
	ask("events r01n01", "Power Supply input lost")
	ask("show r01n19", "available")
	ask("provision manage r01n02,r01n19 --wait", "manageable")
	ask("provision inspect r01n02,r01n19 --wait", "manageable: r01n[02,19]")
	ask("deploy r01n16 --image tiny --wait", "active: r01n16")
}
