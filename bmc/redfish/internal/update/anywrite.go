// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"net/http"
	"regexp"

	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

var (
	harmlessName = regexp.MustCompile(`(?i)inventory|export|collect|vflash`) // vFlash is the memory card of an iDRAC
	writingName  = regexp.MustCompile(`(?i)update|upgrad|install|\bflash`)
)

// FindWrite looks for anybody's firmware write. An account that may not read the tasks never will, so waiting would not help it.
// seen says that an earlier look has found a write.
func (b BMC) FindWrite(seen bool) node.FirmwareWrite {
	work, found, err := b.openWorkExcept(aboutUpdate, writesNoFirmware)
	switch {
	case found && work.Progress == tasks.Running:
		return node.FirmwareWrite{Sign: node.WriteRunning, Task: work.State}
	case found:
		return node.FirmwareWrite{Sign: node.WriteScheduled, Task: work.State}
	case err != nil && resource.Status(err) != http.StatusForbidden, seen && b.lacksLinkedTasks():
		return node.FirmwareWrite{Sign: node.WriteUnreadable}
	case showsBoot(b.System):
		return node.FirmwareWrite{Sign: node.WriteBooting}
	default:
		return node.FirmwareWrite{}
	}
}

// writesNoFirmware reports whether a task's name says what it does instead, whatever its messages mention.
func writesNoFirmware(task object) bool {
	name := task.Text("Name")
	return harmlessName.MatchString(name) && !writingName.MatchString(name+" "+task.Text("Payload", "TargetUri"))
}

// lacksLinkedTasks reports whether the links to the list of tasks lead to nothing, as they may while a BMC restarts its services.
func (b BMC) lacksLinkedTasks() bool {
	at := b.Root
	for range 3 { // the root, the service and its list
		o, err := b.Get(at)
		at = o.Link("Tasks")
		if err != nil || at == "" {
			return resource.Absent(err)
		}
	}
	return false
}
