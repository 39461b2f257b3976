// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"slices"
	"strings"
	"testing"
	"time"

	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

// Three conductors read the BMCs of a subnet at ipmi.subnet_rate in total, not three times as fast. The bound is in readings for the
// time that they took: a busy machine reads less.
func TestConductorsShareTheRateOfASubnet(t *testing.T) {
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		// Placement depends on the simulator's random port. A conductor exceeds its share only with three BMCs or more, which 48 give it.
		const bmcs, rate, readings = 48, 30, 4 * 30
		f := simulated(t, bmcs)
		cs := several(t, 3, func(_ int, c *Config) {
			c.IPMI.SubnetRate, c.SyncInterval = rate, 200*time.Millisecond // they ask for eight times as many
		})
		agree(t, cs...)
		managed(t, cs[0], f, bmcs)
		polls := func() (n uint64) {
			for _, c := range cs {
				n += c.Stats().Syncs
			}
			return n
		}
		testwait.Until(t, "each BMC is one's, in one subnet", func() bool {
			nodes, here := 0, 0
			for _, c := range cs {
				d := c.fleet.Sweep().Demand()
				nodes += d.Nodes
				for _, n := range d.Subnets {
					here += n
				}
				if len(d.Subnets) != 1 || d.Interval != c.cfg.SyncInterval {
					return false
				}
			}
			return nodes == bmcs && here == bmcs
		})
		testwait.Until(t, "each reads its share", func() bool {
			return !slices.ContainsFunc(cs, func(c *Conductor) bool {
				return driverMetric(c, "conductor_bmc_rate_share", "") != 1.0/3 || driverMetric(c, "conductor_bmc_paced_total", "") == 0 ||
					driverMetric(c, "conductor_bmc_rate_short", "ipmi.subnet_rate") != 1
			})
		})
		for i := 0; ; i++ {
			before, first, began := views(cs), polls(), time.Now()
			testwait.Until(t, "the BMCs are read", func() bool { return polls() >= first+readings })
			n, took := polls()-first, time.Since(began)
			if !slices.Equal(before, views(cs)) && i < 10 { // on a busy machine one may be taken for dead for a moment
				continue
			}
			// A second's worth may have been saved up, and another one have been under way when it began.
			if most := rate * (took.Seconds() + 2); float64(n) > most {
				t.Errorf("three conductors made %d readings of a subnet in %s: wanted %.0f at most, at %d a second", n, took, most, rate)
			}
			break
		}
		_, text := get(t, cs[1].APIURL()+"/metrics")
		for _, want := range []string{"conductor_bmc_rate_share 0.3333333333333333", `conductor_bmc_rate_short{setting="ipmi.subnet_rate"} 1`, `conductor_bmc_rate_short{setting="ipmi.rate"} 0`, "conductor_bmc_round_seconds "} {
			if !strings.Contains(text, "\n"+want) {
				t.Errorf("the metrics do not say %s", want)
			}
		}
		stop(t, cs[2])
		testwait.Until(t, "the rate is shared by two", func() bool {
			return driverMetric(cs[0], "conductor_bmc_rate_share", "") == 0.5 && driverMetric(cs[1], "conductor_bmc_rate_share", "") == 0.5
		})
	})
}

// driverMetric returns a sample of the first driver, IPMI, or -1.
func driverMetric(c *Conductor, name, setting string) float64 {
	for _, m := range c.descriptors[0].Metrics() {
		if m.Name == name && m.Labels["setting"] == setting {
			return m.Value
		}
	}
	return -1
}
