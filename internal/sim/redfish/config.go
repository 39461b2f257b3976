// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

// Config says how the fleet's BMCs speak Redfish.
type Config struct {
	Listen string            // TCP address; its host must cover all BMCs
	Vendor string            // of all BMCs; "" = BMC i has vendor i mod 5
	Plain  bool              // HTTP without TLS
	Faults map[Fault]float64 // share of BMCs with each fault

	IdleTimeout time.Duration // after which a BMC closes an unused connection; 0 = 15 minutes
	NoTickets   bool          // the BMCs speak TLS 1.2, and resume no session

	Updates Updates // of all BMCs
	Systems int     // machines behind each controller; 0 = each has its own

	OneManager bool // the systems of a controller share its manager, and so its virtual drives

	SSH net.Listener // serves the serial consoles, and is closed with the server; nil = SSH is off

	Listener net.Listener // replaces the port of Listen, so that tests can run on a fake clock; nil = none
	// Dial likewise replaces TCP for what the BMCs fetch and send.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Validate says which value is wrong and what is allowed.
func (c Config) Validate() error {
	if host, _, err := net.SplitHostPort(c.Listen); err != nil || host != "" && host != "0.0.0.0" {
		return fmt.Errorf("redfish is %q: wanted :PORT, like :8443, because each BMC has an address of its own", c.Listen)
	}
	if c.Vendor != "" && !slices.Contains(Vendors(), c.Vendor) {
		return fmt.Errorf("redfish-vendor is %q: wanted one of %s", c.Vendor, strings.Join(Vendors(), ", "))
	}
	if !slices.Contains(AllUpdates, c.Updates) {
		return fmt.Errorf("redfish-updates is %q: wanted one of %q", c.Updates, AllUpdates)
	}
	if c.Systems < 0 {
		return fmt.Errorf("redfish-systems is %d: wanted 0 or more", c.Systems)
	}
	sum := 0.0
	for f, share := range c.Faults {
		if f.Does() == "" {
			return fmt.Errorf("redfish-fault is %q: wanted one of %v", f, Faults())
		}
		if sum += share; !(share >= 0 && sum <= 1.000001) {
			return fmt.Errorf("redfish-fault has the shares %v: wanted 0 to 1 each, and 1 at most together", c.Faults)
		}
	}
	return nil
}
