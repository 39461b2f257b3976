// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/internal/sim"
)

// logRoutes shows the machine's event log. Each vendor does it in its own way: Dell lists the newest entry first, HPE numbers the
// entries by their position and ignores $top, Lenovo names no sensor, Supermicro counts only the entries of the page, and AMI lists links.
func (v *vendor) logRoutes(r routes) {
	entries := v.log + "/Entries"
	r.static(path.Dir(v.log), collection(path.Dir(v.log)+"/AuditLog", v.log))
	r.static(path.Dir(v.log)+"/AuditLog", object{"Entries": link(path.Dir(v.log) + "/AuditLog/Entries")})
	r.static(v.log, object{"Entries": link(entries), "Actions": actions(v.log, "LogService.ClearLog")})
	r.post(v.log+"/Actions/LogService.ClearLog", func(c *call) answer { return c.accept(c.machine.ClearEvents) })
	if v.baseboard {
		baseboardLogRoutes(r)
	}
	r.amendIf(v.system, func(b *BMC) bool { return b.fault == LogUnlinked }, func(_ *call, o object) {
		links, _ := o["Links"].(object)
		o["Links"] = object{"Chassis": links["Chassis"]}
	})
	r.amendIf(v.manager, func(b *BMC) bool { return b.fault == LogUnlinked }, func(_ *call, o object) {
		o["Links"] = object{"ManagerForServers": links(v.system)}
	})
	r.list(entries, (*call).logEntries)
	asLinks := r[entries][http.MethodGet]
	r.get(entries, func(c *call) answer {
		switch {
		case c.fault == LogForbidden:
			return forbidden
		case c.fault == LogRestarts:
			c.reboot(20 * time.Second)
			return answer{}
		case v.name == "ami":
			return asLinks(c)
		}
		return c.logPage()
	})
}

var forbidden = failure(http.StatusForbidden, "Base.1.8.InsufficientPrivilege", "The account may not read this resource.")

// logPage applies the queries that the BMC knows.
func (c *call) logPage() answer {
	all, query := c.logEntries(), c.r.URL.Query()
	page := object{"Members@odata.count": len(all)}
	if c.name == "dell" {
		slices.Reverse(all)
	}
	if c.fault == LogPaged && query.Has("$top") {
		return failure(http.StatusBadRequest, "Base.1.8.QueryNotSupported", "The query is not supported.")
	}
	skip, _ := strconv.Atoi(query.Get("$skip")) // 0 without one
	if c.fault != Paged {                       // that fault skips by itself
		all = all[min(max(skip, 0), len(all)):]
	}
	if top, err := strconv.Atoi(query.Get("$top")); err == nil && c.name != "hpe" {
		all = all[:min(len(all), max(top, 0))]
	}
	if size := 50; c.fault == LogPaged && len(all) > size {
		all, page["Members@odata.nextLink"] = all[:size], fmt.Sprint("?$skip=", skip+size)
	}
	page["Members"] = all
	if c.name == "supermicro" {
		page["Members@odata.count"] = len(all)
	}
	return found(page)
}

// eventWords has the sensor type, the message and the severity of the events that the machines log, by IPMI's sensor type.
var eventWords = map[byte][3]string{
	0x01: {"Temperature", "The inlet temperature is above its threshold.", "Warning"},
	0x04: {"Fan", "Fan 1 is below its critical speed.", "Critical"},
	0x05: {"Physical Chassis Security", "The chassis is open.", "Warning"},
	0x08: {"Power Supply / Converter", "Power supply 2 has lost its input.", "Critical"},
	0x07: {"Processor", "Processor 1 has an internal error.", "Critical"},
	0x0c: {"Memory", "An uncorrectable error was found in DIMM A5.", "Critical"},
}

func (c *call) logEntries() []object {
	all := c.fillers()
	for _, record := range c.machine.Events() {
		if record[10] == sim.GPUSensorType {
			continue
		}
		id, words := int(binary.LittleEndian.Uint16(record[:])), eventWords[record[10]]
		switch {
		case c.fault == LogByTime:
			id += int(binary.LittleEndian.Uint32(record[3:]))
		case c.name == "hpe", c.fault == LogLarge, c.fault == LogPaged:
			id = len(all) + 1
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
		if c.fault == LogUnrated {
			delete(o, "Severity")
		}
		if c.fault != LogInPlace || !changeInPlace(all, o, words[1]) {
			all = append(all, o)
		}
	}
	if c.fault == LogByTime {
		slices.SortStableFunc(all, func(a, b object) int { return cmp.Compare(text(a, "Created"), text(b, "Created")) })
	}
	return all
}

// fillers are the harmless entries that make a log large.
func (c *call) fillers() []object {
	all := []object{}
	for id := 1; id <= 1000 && (c.fault == LogLarge || c.fault == LogPaged); id++ {
		all = append(all, object{
			"@odata.id": fmt.Sprint(c.log, "/Entries/", id), "Id": strconv.Itoa(id), "Created": time.Unix(int64(1e9+id), 0).UTC().Format(time.RFC3339),
			"Message": "A cable is connected.", "Severity": "OK", "Description": strings.Repeat("padding ", 170),
		})
	}
	return all
}

// changeInPlace puts an event into the earlier entry with its message, and reports whether there is one.
func changeInPlace(earlier []object, event object, message string) bool {
	event["Oem"] = object{"Hpe": object{"Count": 1}}
	i := slices.IndexFunc(earlier, func(o object) bool { return o["Message"] == message })
	if i < 0 {
		return false
	}
	hpe := earlier[i]["Oem"].(object)["Hpe"].(object)
	repaired := event["EntryCode"] == "Deassert"
	hpe["Repaired"] = repaired
	if repaired {
		earlier[i]["Severity"] = "OK"
	} else {
		earlier[i]["Severity"], hpe["Count"] = event["Severity"], hpe["Count"].(int)+1
	}
	return true
}
