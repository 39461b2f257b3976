// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"fmt"
	"strings"
)

// keptAtMost is about how many connections fit into the memory that a conductor grants them.
const keptAtMost = 30_000

// RedfishCosts are us of CPU for a paced reading; zero = no saved result has them.
type RedfishCosts struct {
	Kept, Resumed, Full float64
}

// redfishCosts reads the costs from a result with all fleets.
func redfishCosts(r *Report) RedfishCosts {
	var cpu []float64
	for _, f := range redfishFleets {
		if f.chassis {
			continue
		}
		row := r.find(f.rowOf(pacedName))
		if row == nil || row.CPU == nil {
			return RedfishCosts{}
		}
		cpu = append(cpu, row.CPU.Median)
	}
	return RedfishCosts{Kept: cpu[0], Resumed: cpu[1], Full: cpu[2]}
}

// redfishEnds computes the limit of a conductor's CPU for each kind of Redfish fleet, while one conductor is lost.
func redfishEnds(c Costs, d Demand, p Plan) []End {
	owners := max(1, float64(p.Conductors)-1)
	nodes := float64(p.Cell) / owners
	available := c.Cores * 1e6 * turn(d.Interval)
	allowed := available * p.Load

	// The first keptAtMost nodes of a conductor may cost less than further ones.
	end := func(fleet string, first, further float64) End {
		used := min(nodes, keptAtMost)*first + max(0, nodes-keptAtMost)*further
		most := min(allowed/first, keptAtMost) + max(0, allowed-keptAtMost*first)/further
		return End{Resource: fleet, Used: used / available, Cell: int(most * owners), Why: fmt.Sprintf("%.0f us a reading", first)}
	}
	r := c.Redfish
	return []End{
		end("BMCs that keep connections", r.Kept, r.Resumed),
		end("BMCs that close them", r.Resumed, r.Resumed),
		end("BMCs that close them, without TLS tickets", r.Full, r.Full),
	}
}

// writeRedfish adds the table for Redfish to the model's page.
func writeRedfish(b *strings.Builder, c Costs, d Demand, p Plan) {
	if c.Redfish == (RedfishCosts{}) {
		b.WriteString("\nAll of this is for IPMI. Redfish needs a saved result of \"sync --protocol redfish\" with all --fleets.\n")
		return
	}

	fmt.Fprintf(b, "\nAll of this is for IPMI. With Redfish, the power sync is limited by the %.0f cores of a conductor while another is lost. "+
		"It is assumed to keep %d connections, and to resume TLS sessions with further BMCs.\n\n", c.Cores, keptAtMost)
	writeEnds(b, "CPU of a conductor with", redfishEnds(c, d, p), p)
}
