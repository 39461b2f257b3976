// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"math"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/internal/config"
)

// With every duration at the largest value that a setting takes, or at zero where it may be, machines are still switched.
func TestDurationsAtTheEndsOfTheirRange(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]func(config.Option) string{
		"largest": func(config.Option) string { return time.Duration(math.MaxInt64).String() },
		"zero":    func(o config.Option) string { return map[bool]string{true: "0", false: o.Default}[o.Min == "0"] },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			args := []string{"--ipmi-min-command-interval", "0"} // a pause of that length would rightly stop everything
			for _, o := range config.Options {
				flag := "--" + strings.NewReplacer(".", "-", "_", "-").Replace(o.Key)
				if o.Kind == config.Duration && value(o) != "" && !slices.Contains(args, flag) {
					args = append(args, flag, value(o))
				}
			}
			s, _, _ := redfishSite(t, args...)
			s.expect(http.StatusOK, "GET", "/v1/nodes/dell/management/boot_device", nil)
			s.power("dell", "power on")
			s.await("dell", power("power on"))
			s.power("dell", "soft power off")
			s.await("dell", power("power off"))
			s.p.kill()

			s = newSite(t, args...)
			s.enroll("m", newFarm(t, 1).driverInfo(0))
			s.power("m", "rebooting")
			s.await("m", power("power on"))
			s.p.kill()
		})
	}
}
