// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// The commands that the demo suggests work, and so do inspection and deployment with both protocols.
func TestDemoShowsHardwareAndInstallsAnyMachine(t *testing.T) {
	slow.Test(t, "it waits for simulated machines to boot")
	t.Parallel()
	p := runAs(t, binary, []string{"TMPDIR=" + t.TempDir()}, "demo", "--bmcs", "20", "--for", "10m",
		"--api-listen", "127.0.0.1:0", "--nats-listen", "127.0.0.1:0", "--sim-listen", "0.0.0.0:0", "--sim-control", "127.0.0.1:0")
	testwait.Within(t, longPatience, "the demo is ready", func() bool { return strings.Contains(p.out.String(), "Ctrl-C ends") })
	suggested := regexp.MustCompile(`(?m) node (.*) --api (\S+)$`).FindAllStringSubmatch(p.out.String(), -1)
	wanted := []string{"active: r01n01", "leaf01", "2.9.4", "Power supply 2: input lost", "r01n[19-20]", "enrolled: r03n[01-04]"}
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

	images := regexp.MustCompile(`(?m)^  images +(\S+)/tiny.raw$`).FindStringSubmatch(p.out.String())
	require.NotNil(t, images)
	answers := filepath.Join(t.TempDir(), "ks.cfg")
	require.NoError(t, os.WriteFile(answers, []byte("poweroff\n%post\ncurl __FERRITE_DONE_URL__\n%end\n"), 0o600))
	installer := " --installer-kernel " + images[1] + "/agent.kernel --installer-initrd " + images[1] + "/agent.ramdisk"
	ask("deploy r01n03 --wait --answer-file "+answers+installer+" --installer-args inst.ks=__FERRITE_ANSWER_URL__", "active: r01n03")

	// A machine that the user enrolls gets its agent from the conductor's settings.
	spare := regexp.MustCompile(`wait for you to enroll: (\S+) to \S+ port (\d+)`).FindStringSubmatch(p.out.String())
	require.NotNil(t, spare)
	password := filepath.Join(t.TempDir(), "pw")
	require.NoError(t, os.WriteFile(password, []byte("password\n"), 0o600))
	login := " --bmc " + spare[1] + " --bmc-port " + spare[2] + " --bmc-user admin --bmc-password-file " + password
	ask("enroll spare --set inspect_interface=agent --set mac=52:54:7f:01:00:15 --wait"+login, "manageable: spare")
	ask("inspect spare --wait", "manageable: spare")
	ask("provision provide spare --wait", "available: spare")
	ask("deploy spare --image tiny --wait", "active: spare")
}
