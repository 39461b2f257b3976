// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"path"
	"strings"
	"time"
)

const restartTime = 5 * time.Second

func (v *vendor) managerRoutes(r routes) {
	jobs := v.manager + "/Oem/Dell/DellJobService"
	r.static(root+"/Managers", collection(v.manager))
	r.get(v.manager, func(c *call) answer {
		related := object{"ManagerForServers": links(v.system)}
		if c.s.cfg.OneManager { // only the systems show that they share it
			clear(related)
		}
		if v.jobService {
			related["Oem"] = object{"Dell": object{"DellJobService": link(jobs), "DellLCService": link(v.manager + dellLifecycle)}}
		}
		o := object{
			"ManagerType": "BMC", "Model": v.model, "FirmwareVersion": c.bmcVersion, "VirtualMedia": link(v.media), "Links": related,
			"DateTimeLocalOffset": "+00:00", "EthernetInterfaces": link(v.manager + "/EthernetInterfaces"),
			"DateTime": time.Now().Add(c.clockOffset).UTC().Format(time.RFC3339), "Actions": actions(v.manager, "Manager.Reset"),
		}
		if strings.HasPrefix(v.log, v.manager) {
			o["LogServices"] = link(path.Dir(v.log))
		}
		return found(o)
	})
	r.list(v.manager+"/EthernetInterfaces", func(c *call) []object {
		return []object{
			{"Id": "ToHost", "MACAddress": "BE:3A:F2:B6:05:9E"}, // the USB link has one address in every machine
			{"Id": "1", "MACAddress": strings.ToUpper(c.machine.MAC().String())},
		}
	})
	r.patch(v.manager, func(c *call) answer {
		at, err := time.Parse(time.RFC3339, text(c.body, "DateTime"))
		if err != nil {
			return badValue("DateTime", c.body["DateTime"])
		}
		if c.body["DateTimeLocalOffset"] == "+00:00" {
			return failure(http.StatusBadRequest, "Base.1.8.NoOperation", "The offset has this value already.")
		}
		offset := time.Until(at)
		return c.accept(func() { c.clockOffset = offset })
	})
	r.post(v.manager+"/Actions/Manager.Reset", func(c *call) answer {
		if kind := text(c.body, "ResetType"); kind != "GracefulRestart" && kind != "ForceRestart" {
			return badValue("ResetType", kind)
		}
		c.restarted = time.Now()
		if c.atRestart != nil {
			c.atRestart()
			c.atRestart = nil
		}
		c.restartBMC()
		return done
	})
	if !v.jobService {
		return
	}
	r.static(jobs, object{"Actions": actions(jobs, "DellJobService.DeleteJobQueue")})
	r.post(jobs+"/Actions/DellJobService.DeleteJobQueue", func(c *call) answer {
		if id := text(c.body, "JobID"); id != "JID_CLEARALL" {
			return badValue("JobID", id)
		}
		c.tasks, c.staging, c.pending = nil, nil, nil
		return done
	})
}
