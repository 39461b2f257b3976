// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package wording

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEventsAreWorded(t *testing.T) {
	t.Parallel()
	for _, row := range []struct{ kind, text, want string }{
		{"request", "CreateNode", "enroll"},
		{"request", "SetBootMode", "set boot mode"},
		{"request", "InjectNMI", "inject NMI"},
		{"request", "provision target=deleted", "undeploy"},
		{"request", "provision target=inspect", "inspect"},
		{"request", "power target=power on", "power on"},
		{"request", "update fields=extra,name", "change extra,name"},
		{"request", "boot device device=pxe persistent=false", "boot from pxe next time"},
		{"request", "create_subscription", "create_subscription"},
		{"operation", "clean started, phase clean end", "cleaning started"},
		{"operation", "clean, phase clean end", "cleaning: finishing"},
		{"operation", "deploy started, step deploy.deploy", "deployment started: preparing the machine"},
		{"operation", "service, step firmware.flash_image", "servicing: sending the firmware to the BMC"},
		{"operation", "clean, step deploy.our_own", "cleaning: deploy.our_own"},
		{"operation", "deploy, step deploy.boot_installer", "deployment: booting the installer"},
		{"operation", "rebooting, phase on", "reboot: switching on"},
		{"operation", "power off by the power sync ended", "power-off by the power sync ended"},
		{"operation", "console started, phase restore", "console change started: reopening the console"},
		{"operation", "the disk is full", "the disk is full"},
		{"operation", "the write failed", "the write failed"},
		{"takeover", "during tear down", "during the teardown"},
		{"history", `Failed to deploy node n1 in phase "deploy.write_image": no room`, "Failed to deploy node n1 while writing the image: no room"},
		{"history", `Timeout (phase "clean boot the agent, power on (3 left)")`, "Timeout (booting the agent (power on))"},
		{"history", `Failed in phase "deploy.our_own": $1`, `Failed in phase "deploy.our_own": $1`},
		{"maintenance", "CreateNode", "CreateNode"},
	} {
		assert.Equal(t, row.want, Event(row.kind, row.text))
	}
}

func TestOnlyAnOperationAnnouncesAStep(t *testing.T) {
	t.Parallel()
	assert.Equal(t, "erasing the disks", StepOf("operation", "clean, step deploy.erase_devices"))
	assert.Empty(t, StepOf("operation", "rebooting, phase on"))
	assert.Empty(t, StepOf("maintenance", "clean, step deploy.erase_devices"))
}
