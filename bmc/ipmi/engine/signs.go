// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"ferrite/bmc"
	"ferrite/node/inventory/health"
)

// statusSigns are the bits of Get Chassis Status that show a present fault (IPMI v2.0, table 28-3). Its second byte is history.
var statusSigns = [...]struct {
	index int
	bit   byte
	sign  health.Signs
}{
	{0, 1 << 1, health.PowerOverload},
	{0, 1 << 3, health.PowerFault},
	{0, 1 << 4, health.PowerControlFault},
	{2, 1 << 0, health.Intrusion},
	{2, 1 << 2, health.DriveFault},
	{2, 1 << 3, health.CoolingFault},
}

// reportSigns hands the faults in a chassis status to those who wait for it.
func reportSigns(waiting *waiter, status []byte) {
	signs := health.Heard
	for _, s := range statusSigns {
		if s.index < len(status) && status[s.index]&s.bit != 0 {
			signs |= s.sign
		}
	}
	for w := waiting; w != nil; w = w.next {
		if sink, ok := w.sink.(bmc.SignsSink); ok {
			sink.SignsPolled(signs)
		}
	}
}
