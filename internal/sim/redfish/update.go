// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"ferrite/internal/sim"
)

func (v *vendor) updateRoutes(r routes) {
	target := root + "/UpdateService/Actions/UpdateService.SimpleUpdate"
	action := object{"target": target}
	if v.baseboard {
		target = root + "/UpdateService/Actions/SimpleUpdate"
		action = object{"target": target, "@Redfish.ActionInfo": root + "/UpdateService/SimpleUpdateActionInfo"}
		r.static(text(action, "@Redfish.ActionInfo"), object{"Parameters": []object{{"Name": "ImageURI"}, {"Name": "TransferProtocol"}, {"Name": "Targets"}}})
	}
	r.static(root+"/UpdateService", object{"ServiceEnabled": true, "Actions": object{"#UpdateService.SimpleUpdate": action}})
	r.post(target, (*call).update)
	v.taskRoutes(r)
	v.activationRoutes(r)
	v.othersWorkRoutes(r)
	v.targetRoutes(r)
}

// update takes component and version from the image's file name: bmc-7.0.bin, nic-23.1.bin, all-3.0.bin for BIOS and adapter,
// and anything else is a BIOS.
func (c *call) update() answer {
	image := text(c.body, "ImageURI")
	u, err := url.Parse(image)
	if err != nil || image == "" {
		return missing("ImageURI")
	}
	if !c.reach(http.MethodGet, image, nil) {
		return c.startTask(false, nil)
	}
	name := strings.TrimSuffix(path.Base(u.Path), path.Ext(u.Path))
	if a, misdirected := c.checkTargets(name); misdirected {
		return a
	}
	return c.install(name)
}

// install starts the task for an image that has arrived in any way.
func (c *call) install(name string) answer {
	version, installed, own := name[strings.IndexByte(name, '-')+1:], &c.biosVersion, strings.HasPrefix(name, "bmc")
	if own {
		installed = &c.bmcVersion
	} else if strings.HasPrefix(name, "nic") {
		installed = &c.nicVersion
	} else if part := c.partVersion(name); part != nil {
		installed = part
	}
	install := func() {
		c.report(sim.FirmwareInstalled, name)
		if *installed = version; strings.HasPrefix(name, "all") { // a bundle
			c.nicVersion = version
		}
	}
	idle := func(messages ...object) answer { return c.start(&task{apply: func() {}, messages: messages}, false) }
	switch {
	case time.Now().Before(c.readyAt):
		return failure(http.StatusServiceUnavailable, "Base.1.19.ServiceTemporarilyUnavailable", "The update service is starting.", "30")
	case c.fault == NotApplicable:
		return idle(message("Update.1.1.UpdateNotApplicable", "The image does not suit this machine."))
	case c.fault == UpdateIgnored:
		return idle(message("Base.1.8.Success", "The request has succeeded."))
	case *installed == version:
		return idle(message("Update.1.2.UpdateSkippedSameVersion", "This version is installed already."))
	}
	if a, started := c.installLate(install, own); started {
		return a
	}
	bios := installed == &c.biosVersion
	switch {
	case own:
		return c.start(&task{writes: true, apply: func() { install(); c.restartBMC(); c.afterOwnUpdate() }}, false)
	case c.fault == WritesInBoot:
		a := idle(message("Update.1.0.AwaitToUpdate", "The image is installed in the next boot."))
		if a.status == http.StatusAccepted {
			c.schedule(&task{writes: true, bios: bios, hidden: true, apply: install}, true)
		}
		return a
	case c.staged:
		return c.start(&task{writes: true, bios: bios, apply: install}, true)
	default:
		return c.start(&task{writes: true, bios: bios, apply: func() { c.atBoot(install) }}, false)
	}
}
