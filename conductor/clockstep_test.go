// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/slow"
	"ferrite/internal/wallclock"
)

func TestAStepOfTheClockRestartsADeadlineOnce(t *testing.T) {
	slow.Costly(t)
	onFakeClock(t, func(t *testing.T) {
		r := flowRig{t: t, bmcs: simulated(t, 1)} // no agent ever comes
		r.url, r.sum = image(t)
		cfg := settings(t)
		cfg.IPMI.MinCommandInterval, cfg.Policy.AutomatedClean, cfg.SyncInterval = 10*time.Millisecond, false, 1000*time.Hour
		cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
		cfg.Policy.BootRetry, cfg.Policy.DeployWait = 0, 2*time.Minute
		r.c = start(t, cfg)
		r.move(r.available(0, "direct"), "active", "", "wait call-back")
		state := func() string { return field(r.want(http.StatusOK, "GET", "nodes/m0", ""), "provision_state") }

		wallclock.Shift(time.Hour)
		defer wallclock.Unshift()
		time.Sleep(110 * time.Second)
		assert.Equal(t, "wait call-back", state())
		time.Sleep(90 * time.Second)
		assert.Equal(t, "deploy failed", state())
		assert.Regexp(t, `no sign of life 1\d\d s after power on`, r.want(http.StatusOK, "GET", "nodes/m0", ""))
	})
}
