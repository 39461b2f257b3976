// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"cmp"
	"time"

	"ferrite/internal/sim"
)

// takes returns the machine's time for something that the fleet's profile may describe, and else the usual one.
func (m *machine) takes(s sim.Span, usual time.Duration) time.Duration {
	return cmp.Or(m.farm.fleet.BMC(m.index).Takes(s), usual)
}

// commandTime is how long an asynchronous command runs.
func (m *machine) commandTime(name string, params fields) time.Duration {
	cfg, profile := &m.farm.cfg, &m.farm.profile
	switch cmp.Or(named(params).Step, name) {
	case "write_image", "execute_bootc_install", "prepare_image":
		return m.takes(profile.ImageWrite, cfg.Step)
	case "erase_devices_metadata", "erase_devices_express":
		return m.takes(profile.QuickErase, cfg.Step)
	case "erase_devices":
		span := profile.Overwrite
		if eraseMethod(params) == secureErase {
			span = profile.SecureErase
		}
		return cmp.Or(cfg.Erase, m.takes(span, cfg.Step))
	default:
		return cfg.Step
	}
}
