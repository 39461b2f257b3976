// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"path"
	"slices"
	"strconv"
	"time"
)

// logRoutes shows the machine's event log. Each vendor does it in its own way: Dell lists the newest entry first, HPE numbers the
// entries by their position and ignores $top, Lenovo names no sensor, Supermicro counts only the entries of the page, and AMI lists links.
func (v *vendor) logRoutes(r routes) {
	entries := v.log + "/Entries"
	r.static(path.Dir(v.log), collection(path.Dir(v.log)+"/AuditLog", v.log))
	r.static(path.Dir(v.log)+"/AuditLog", object{"Entries": link(path.Dir(v.log) + "/AuditLog/Entries")})
	r.static(v.log, object{"Entries": link(entries), "Actions": actions(v.log, "LogService.ClearLog")})
	r.post(v.log+"/Actions/LogService.ClearLog", func(c *call) answer { return c.accept(c.machine.ClearEvents) })
	if v.name == "ami" {
		r.list(entries, (*call).logEntries)
		return
	}
	r.get(entries, func(c *call) answer {
		all := c.logEntries()
		count := len(all)
		if v.name == "dell" {
			slices.Reverse(all)
		}
		if top, err := strconv.Atoi(c.r.URL.Query().Get("$top")); err == nil && v.name != "hpe" {
			all = all[:min(len(all), max(top, 0))]
		}
		if v.name == "supermicro" {
			count = len(all)
		}
		return found(object{"Members": all, "Members@odata.count": count})
	})
}

// eventWords has the sensor type, the message and the severity of the events that the machines log, by IPMI's sensor type.
var eventWords = map[byte][3]string{
	0x01: {"Temperature", "The inlet temperature is above its threshold.", "Warning"},
	0x04: {"Fan", "Fan 1 is below its critical speed.", "Critical"},
	0x05: {"Physical Chassis Security", "The chassis is open.", "Warning"},
	0x08: {"Power Supply / Converter", "Power supply 2 has lost its input.", "Critical"},
	0x0c: {"Memory", "An uncorrectable error was found in DIMM A5.", "Critical"},
}

func (c *call) logEntries() []object {
	all := []object{}
	for i, record := range c.machine.Events() {
		id, words := int(binary.LittleEndian.Uint16(record[:])), eventWords[record[10]]
		if c.name == "hpe" {
			id = i + 1
		}
		o := object{
			"@odata.id": fmt.Sprint(c.log, "/Entries/", id), "Id": strconv.Itoa(id), "EntryType": "SEL", "EntryCode": "Assert",
			"Created": time.Unix(int64(binary.LittleEndian.Uint32(record[3:])), 0).UTC().Format(time.RFC3339),
			"Message": cmp.Or(words[1], fmt.Sprintf("Event %x.", record[10:])), "Severity": cmp.Or(words[2], "OK"),
		}
		if record[12]&0x80 != 0 {
			o["EntryCode"], o["Severity"], o["Message"] = "Deassert", "OK", "No longer true: "+words[1]
		}
		if c.name != "lenovo" {
			o["SensorType"], o["SensorNumber"] = words[0], record[11]
		}
		all = append(all, o)
	}
	return all
}
