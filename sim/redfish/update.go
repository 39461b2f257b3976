// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"
)

const (
	tasks    = root + "/TaskService/Tasks"
	taskTime = 3 * time.Second
)

type task struct {
	id, state string
	started   time.Time
	apply     func() // nil = the task fails
}

func (t *task) active() bool { return t.state == "Starting" || t.state == "Running" }

func (t *task) resource() object {
	o := object{"@odata.id": tasks + "/" + t.id, "Id": t.id, "Name": "Task", "TaskState": t.state, "TaskStatus": "OK"}
	if t.state == "Exception" {
		o["TaskStatus"], o["Messages"] = "Critical", []object{{"MessageId": "Base.1.8.GeneralError", "Message": "The job could not be completed."}}
	}
	return o
}

func (v *vendor) updateRoutes(r routes) {
	target := root + "/UpdateService/Actions/UpdateService.SimpleUpdate"
	if v.baseboard {
		target = root + "/UpdateService/Actions/SimpleUpdate"
	}
	r.static(root+"/UpdateService", object{"ServiceEnabled": true, "Actions": object{"#UpdateService.SimpleUpdate": object{"target": target}}})
	r.post(target, (*call).update)
	r.static(root+"/TaskService", object{"ServiceEnabled": true, "Tasks": link(tasks)})
	r.list(tasks, func(c *call) (all []object) {
		for _, t := range c.tasks {
			all = append(all, t.resource())
		}
		return all
	})
}

// startTask starts a task now or at the next boot. A BMC runs one at a time.
func (c *call) startTask(atBoot bool, apply func()) answer {
	if slices.ContainsFunc(c.tasks, (*task).active) {
		return failure(http.StatusConflict, "Base.1.8.ResourceInUse", "Another job has not ended yet.")
	}
	t := &task{id: c.newID(), state: "Starting", apply: apply}
	if start := func() { t.state, t.started = "Running", time.Now() }; atBoot {
		c.atBoot(start)
	} else {
		start()
	}
	c.tasks = append(last(c.tasks, 15), t)
	c.header.Set("Location", tasks+"/"+t.id)
	return answer{http.StatusAccepted, t.resource()}
}

// advance ends a task whose time is over, and reports whether it is to be deleted.
func (b *BMC) advance(t *task) bool {
	if t.state != "Running" || b.fault == TaskStalls || time.Since(t.started) < b.s.hurried(taskTime) {
		return false
	}
	if t.state = "Exception"; t.apply != nil && b.fault != TaskFails {
		t.state = "Completed"
		t.apply()
	}
	return b.fault == TaskVanishes
}

// update takes component and version from the image's file name: bmc-7.0.bin, nic-23.1.bin, and anything else is a BIOS.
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
	version, installed := name[strings.IndexByte(name, '-')+1:], &c.biosVersion
	switch {
	case strings.HasPrefix(name, "bmc"):
		return c.startTask(false, func() { c.bmcVersion = version; c.reboot(restartTime) })
	case strings.HasPrefix(name, "nic"):
		installed = &c.nicVersion
	}
	if c.staged {
		return c.startTask(true, func() { *installed = version })
	}
	return c.startTask(false, func() { c.atBoot(func() { *installed = version }) })
}
