// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

var (
	harmlessName = regexp.MustCompile(`(?i)inventory|export|collect|vflash`) // vFlash is the memory card of an iDRAC
	writingName  = regexp.MustCompile(`(?i)update|upgrad|install|\bflash`)
)

// FindWrite looks for anybody's firmware write. An account that may not read the tasks never will, so waiting would not help it.
// seen says that an earlier look has found a write. Tasks whose marks are stale do not count.
func (b BMC) FindWrite(seen bool, stale ...string) node.FirmwareWrite {
	var marks []string
	work, found, err := b.openWorkExcept(aboutUpdate, func(task object) bool {
		mark := markOf(task)
		if mark != "" {
			marks = append(marks, mark)
		}
		return writesNoFirmware(task) || slices.Contains(stale, mark)
	})

	switch {
	case found && work.Progress == tasks.Running:
		return node.FirmwareWrite{Sign: node.WriteRunning, Task: work.State, Marks: strings.Join(marks, " ")}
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

// markOf returns a digest of a running update and its progress, and otherwise "". A BMC may give a task's address to a later one, so
// a task without a start time has no mark.
func markOf(task object) string {
	shown, open := tasks.ObserveOpen(task, aboutUpdate)
	began := task.Text("StartTime")
	if !open || shown.Progress != tasks.Running || began == "" {
		return ""
	}

	sum := sha256.Sum256(fmt.Appendln(nil, task.Link(), began, shown.State, task.Value("PercentComplete"), tasks.Messages(task)))
	return hex.EncodeToString(sum[:8])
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
