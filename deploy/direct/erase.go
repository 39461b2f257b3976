// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"encoding/json"
	"strings"

	"ferrite/node"
)

// Erasure says how the agent's erase steps treat disks. The zero value stands for Ironic's defaults.
type Erasure struct {
	RandomPasses    int  `setting:"deploy.shred_random_overwrite_iterations"`
	FinalZeros      bool `setting:"deploy.shred_final_overwrite_with_zeros"`
	SecureATA       bool `setting:"deploy.enable_ata_secure_erase"`
	SecureNVMe      bool `setting:"deploy.enable_nvme_secure_erase"`
	ShredAsFallback bool `setting:"deploy.continue_if_disk_secure_erase_fails"`
	SkipReadOnly    bool `setting:"deploy.erase_skip_read_only"`
	Concurrency     int  `setting:"deploy.disk_erasure_concurrency"` // disks at once
}

// erasureConcurrency is the one default in which Ironic and the agent differ.
const erasureConcurrency = 4

// internalInfo returns the options under the keys of driver_internal_info that the agent reads.
func (e Erasure) internalInfo() map[string]any {
	if e == (Erasure{}) { // taken literally, it would erase nothing
		return map[string]any{"disk_erasure_concurrency": erasureConcurrency}
	}
	return map[string]any{
		"agent_erase_devices_iterations":        e.RandomPasses,
		"agent_erase_devices_zeroize":           e.FinalZeros,
		"agent_enable_ata_secure_erase":         e.SecureATA,
		"agent_enable_nvme_secure_erase":        e.SecureNVMe,
		"agent_continue_if_secure_erase_failed": e.ShredAsFallback,
		"agent_continue_if_ata_erase_failed":    e.ShredAsFallback, // for older agents
		"agent_erase_skip_read_only":            e.SkipReadOnly,
		"disk_erasure_concurrency":              e.Concurrency,
	}
}

// mayKeepData reports whether an erasure may pass a disk over in silence: one without a secure erase, or a read-only one.
func (e Erasure) mayKeepData() bool {
	writesNothing := e != (Erasure{}) && e.RandomPasses == 0 && !e.FinalZeros
	return writesNothing || e.SkipReadOnly
}

// erasedDevices reads the result of an erasing step. The stock erase_devices maps each device that it has handled to null, whichever
// way it has taken, and a site's hardware manager may give a text instead. Any other result names no devices, and gives nil.
func erasedDevices(result json.RawMessage) map[string]string {
	var devices map[string]any
	if json.Unmarshal(result, &devices) != nil || devices == nil {
		return nil
	}
	methods := map[string]string{}
	for name, said := range devices {
		if strings.HasPrefix(name, "/dev/") {
			methods[name] = node.Text(said)
		}
	}
	if len(methods) == 0 && len(devices) > 0 {
		return nil
	}
	return methods
}
