// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"time"

	"ferrite/internal/sim"
)

const baseboard = root + "/Systems/Baseboard_0"

// baseboardLogRoutes shows the defects of GPUs as a GPU baseboard does: in its own status and log, and not in those of the host system.
func baseboardLogRoutes(r routes) {
	const log = baseboard + "/LogServices/EventLog"
	r.amend(baseboard, func(c *call, o object) {
		o["LogServices"] = link(baseboard + "/LogServices")
		if _, dead := c.machine.Broken(sim.DeadGPU, ""); dead {
			o["Status"] = object{"State": "Enabled", "Health": "OK", "HealthRollup": "Critical"}
		}
	})
	r.static(baseboard+"/LogServices", collection(log))
	r.static(log, object{"Entries": link(log + "/Entries")})
	r.get(log+"/Entries", func(c *call) answer {
		if c.fault == LogForbidden {
			return forbidden
		}
		all := c.baseboardEntries()
		return found(object{"Members": all, "Members@odata.count": len(all)})
	})
}

// baseboardEntries has a critical entry for each boot, in which a switch only says that it is online, and one for each error of a GPU.
func (c *call) baseboardEntries() []object {
	all := []object{}
	add := func(at int64, part, detail string) {
		subject := part + " Driver Event Message"
		all = append(all, object{
			"Id": strconv.Itoa(len(all) + 1), "Created": time.Unix(at, 0).UTC().Format(time.RFC3339), "Severity": "Critical", "Resolved": false,
			"MessageId": "ResourceEvent.1.0.ResourceErrorsDetected", "MessageArgs": []string{subject, detail},
			"Message": fmt.Sprintf("%s has errors: %s", subject, detail),
		})
	}
	for boot := range min(c.boots, 100) {
		add(int64(boot), "NVSwitch_0", "SXID 0 server is online")
	}
	for _, record := range c.machine.Events() {
		if record[10] == sim.GPUSensorType && record[11] == 1 {
			add(int64(binary.LittleEndian.Uint32(record[3:])), "GPU_SXM_1", "XID 62")
		}
	}
	return all
}
