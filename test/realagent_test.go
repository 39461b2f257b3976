// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/GehirnInc/crypt/sha256_crypt"
	"github.com/stretchr/testify/require"

	"ferrite/internal/sim/simtest"
)

// What the installed system prints: the text of a file in its image, and the user data of its config drive.
const instanceRuns = "written by the agent; user data: #cloud-config"

// TestRealAgentByIPXE takes a UEFI machine with an IPMI BMC through its whole life. Its conductor is killed in the middle of disk operations,
// and at last its agent.
func TestRealAgentByIPXE(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := newRealSite(t, true, "--agent-enable-bios-bootloader-install", "--inspector-hooks", "$default_hooks,memory,root-device",
		"--default-deploy-interface", "autodetect")
	r.enrollByIPMI()

	r.client.cli("node", "inspect", "m")
	require.Subset(t, r.reaches("manageable")["properties"], map[string]any{"cpu_arch": "x86_64", "memory_mb": 2048.0, "local_gb": 4.0})

	r.machine.soil()
	r.client.cli("node", "provide", "m")
	r.killOwnerAt("execute_clean_step started")
	r.reaches("available")
	r.machine.requireErased()
	require.Equal(t, 2, r.machine.booted())
	r.startAll()

	userData := filepath.Join(t.TempDir(), "user-data.yaml")
	require.NoError(t, os.WriteFile(userData, []byte("#cloud-config\n"), 0o600))
	deploy := run(t, "node", "deploy", "m", "--api", guestAPI, "--image", guestFiles+"/disk.qcow2", "--config-drive", userData)
	require.Zero(t, deploy.exit(), deploy.out.String())
	r.killOwnerAt("Attempting to download image")
	require.Equal(t, "direct", r.reaches("active")["deploy_interface"])
	r.prints(instanceRuns)
	require.Equal(t, 4, r.machine.booted())
	r.startAll()

	r.client.cli("node", "rescue", "m", "--rescue-password", "open sesame")
	r.reaches("rescue")
	r.prints("rescue password: $5$")
	hash := regexp.MustCompile(`rescue password: (\S+)`).FindStringSubmatch(r.machine.console())[1]
	require.NoError(t, sha256_crypt.New().Verify(hash, []byte("open sesame")))
	r.client.cli("node", "unrescue", "m")
	r.reaches("active")
	r.prints(instanceRuns)

	file := map[string]any{"path": "/etc/greeting", "content": base64.StdEncoding.EncodeToString([]byte("changed in service"))}
	r.must(http.StatusAccepted, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "service", "service_steps": []any{
		map[string]any{"interface": "deploy", "step": "inject_files", "args": map[string]any{"files": []any{file}}},
	}})
	r.reaches("active")
	r.prints("changed in service; user data")

	r.image("root.qcow2", "image_type=partition", "root_gb=1", "image_download_source=local")
	r.client.cli("node", "rebuild", "m")
	r.killOwnerAt("install_bootloader started")
	r.reaches("active")
	r.prints(instanceRuns)
	r.startAll()

	r.machine.soil()
	r.client.cli("node", "undeploy", "m")
	r.crashAgentAt("execute_clean_step started")
	require.Equal(t, "autodetect", r.reaches("available")["deploy_interface"])
	r.machine.requireErased()
	require.Equal(t, 12, r.machine.booted(), "a boot for each ramdisk and each start of the instance, and one after the agent's crash")
}

// TestRealAgentByVirtualMedia installs a legacy BIOS machine with a Redfish BMC, on a software array, after a first attempt has failed.
func TestRealAgentByVirtualMedia(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := newRealSite(t, false, "--agent-enable-bios-bootloader-install")
	r.enroll(map[string]any{
		"driver": "redfish", "driver_info": simtest.Redfish(t, r.fleet, "").DriverInfo(0), "boot_interface": "redfish-virtual-media",
		"raid_interface": "agent", "automated_clean": false, "properties": map[string]any{"capabilities": "boot_mode:bios"},
	})

	r.client.cli("node", "set", "m", "--target-raid-config", `{"logical_disks": [{"size_gb": "MAX", "raid_level": "1", "controller": "software"}]}`)
	r.client.cli("node", "clean", "m", "--clean-steps",
		`[{"interface": "raid", "step": "delete_configuration"}, {"interface": "raid", "step": "create_configuration"}]`)
	r.killOwnerAt("Creating Software RAID")
	require.Contains(t, r.reaches("manageable")["raid_config"], "logical_disks")
	require.Equal(t, 1, strings.Count(r.machine.console(), "Creating Software RAID"))
	r.startAll()
	r.client.cli("node", "provide", "m", "--wait")

	drive := []string{"--config-drive", `{"user_data": "#cloud-config"}`}
	r.image("root.qcow2", "image_type=partition", "root_gb=1", "swap_mb=64", `root_device={"serial": "missing"}`)
	r.client.cli(append([]string{"node", "deploy", "m"}, drive...)...)
	why := fmt.Sprint(r.reaches("deploy failed")["last_error"])
	require.Regexp(t, `No suitable device .* The agent's log ends with: ERROR \w`, why)
	require.NotContains(t, why, "raise ")
	require.Equal(t, 1, strings.Count(r.machine.console(), "execute_deploy_step started"))

	r.client.cli("node", "unset", "m", "--instance-info", "root_device")
	r.image("root.qcow2", "image_download_source=local")
	r.client.cli(append([]string{"node", "deploy", "m"}, drive...)...)
	r.killOwnerAt("Attempting to download image")
	r.prints("execute_deploy_step completed")
	require.Regexp(t, `(?s)Attempting to download image.*GET /v1/commands/\?.*prepare_image completed`, r.machine.console(), "the agent answers during a long step")
	r.reaches("active")
	r.prints(instanceRuns)
	require.Contains(t, r.machine.console(), "root /dev/md")
	require.Empty(t, r.fleet.BMC(0).CD())
}

// TestRealAgentWithStepsOfTheSite aborts steps of a site's own hardware manager, pauses a conductor in one, and installs a raw image whose
// name does not tell its format.
func TestRealAgentWithStepsOfTheSite(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	const key = `sshkey="ssh-ed25519 AAAA ann@desk"`
	r := newRealSite(t, true, "--automated-clean=false")
	r.enrollByIPMI()
	r.client.cli("node", "set", "m", "--driver-info", "kernel_append_params=console=ttyS0 quiet no_timer_check "+key)
	step := func(name string, seconds int) any {
		return map[string]any{"interface": "deploy", "step": name, "args": map[string]any{"seconds": seconds}}
	}
	start := func(target string, steps ...any) {
		r.must(http.StatusAccepted, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": target, target + "_steps": steps})
	}

	start("clean", step("flash", 20), step("soak", 3600))
	paused := r.ownerAt("site: flash begins")
	require.Contains(t, r.machine.console(), key)
	paused.p.signal(syscall.SIGSTOP)
	r.watch("the reboot", func(map[string]any) bool { return r.machine.booted() > 1 })
	paused.p.signal(syscall.SIGCONT)
	r.prints("site: soak begins")
	require.Equal(t, 2, r.machine.booted(), "the reboot that flash asks for")
	require.NotContains(t, r.machine.console(), "site: flash")
	r.client.cli("node", "abort", "m")
	require.Equal(t, "power off", r.reaches("clean failed")["power_state"])
	require.False(t, r.fleet.BMC(0).Power())

	r.client.cli("node", "manage", "m", "--wait")
	r.client.cli("node", "provide", "m", "--wait")
	r.image("disk.img")
	r.client.cli("node", "deploy", "m", "--config-drive", `{"user_data": "#cloud-config"}`)
	r.reaches("active")
	r.prints(instanceRuns)

	start("service", step("flash", 20), step("soak", 3600))
	r.prints("site: flash begins")
	r.must(http.StatusAccepted, "PUT", "/v1/nodes/m/states/provision", map[string]any{"target": "abort"}) // too new for Debian's client
	require.Contains(t, r.reaches("active")["last_error"], "aborted after step deploy.flash")
	r.prints(instanceRuns)
}

// TestRealAgentOutlivesItsOnlyAddress kills the conductor that gets the agent's heartbeats. The others must ask the agent, at its real pace.
func TestRealAgentOutlivesItsOnlyAddress(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := preparedRealSite(t, true, "--automated-clean=false")
	r.unbalanced = true
	r.open()
	r.enrollByIPMI()
	r.client.cli("node", "provide", "m", "--wait")

	r.image("disk.qcow2")
	r.client.cli("node", "deploy", "m", "--config-drive", `{"user_data": "#cloud-config"}`)
	r.prints("Attempting to download image")
	r.all[0].p.kill()
	r.prints("error sending heartbeat")
	r.reaches("active")
	r.prints(instanceRuns)
	require.Equal(t, 2, r.machine.booted(), "one boot of the ramdisk, and one of the instance")
}
