// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// withTasks returns a BMC that runs tasks of these names, and its resources by path.
func withTasks(names ...string) (BMC, map[string]object) {
	tree := map[string]object{
		"/root":    {"Tasks": map[string]any{"@odata.id": "/service"}},
		"/service": {"Tasks": map[string]any{"@odata.id": "/tasks"}},
		"/tasks":   {},
	}
	var paths []string
	for i, name := range names {
		paths = append(paths, fmt.Sprint("/tasks/", i))
		tree[paths[i]] = object{"Name": name, "TaskState": "Running"}
	}

	b := BMC{Root: "/root"}
	b.Get = func(at string) (object, error) {
		if tree[at] == nil {
			return nil, &resource.Error{Status: http.StatusNotFound}
		}
		return tree[at], nil
	}
	b.Paths = func(at string) ([]string, error) {
		_, err := b.Get(at)
		return paths, err
	}
	return b, tree
}

func TestAWriteIsToldFromOtherTasks(t *testing.T) { // P12
	for name, want := range map[string]node.WriteSign{
		"Firmware Update: BIOS":         node.WriteRunning,
		"Upgrade Task":                  node.WriteRunning,
		"Firmware Update: OS Collector": node.WriteRunning,
		"Firmware inventory collection": node.WriteNone,
		"Initialize vFlash":             node.WriteNone,
	} {
		b, _ := withTasks(name)
		assert.Equal(t, want, b.FindWrite(false).Sign, name)
	}
}

func TestAWriteIsFoundAtEitherEndOfALongList(t *testing.T) { // P12
	for _, at := range []int{0, 299} {
		names := slices.Repeat([]string{"Power schedule"}, 300)
		names[at] = "Firmware Update"
		b, _ := withTasks(names...)
		assert.Equal(t, node.WriteRunning, b.FindWrite(false).Sign, at)
	}
}

func TestAVanishedListEndsNoWrite(t *testing.T) { // P12
	for _, gone := range []string{"/service", "/tasks"} {
		b, tree := withTasks()
		assert.Equal(t, node.WriteNone, b.FindWrite(true).Sign)

		delete(tree, gone)
		assert.Equal(t, node.WriteUnreadable, b.FindWrite(true).Sign, gone)
		assert.Equal(t, node.WriteNone, b.FindWrite(false).Sign, gone)
	}
}

func TestAStaleTaskHidesNoWrite(t *testing.T) { // P12
	for name, change := range map[string]func(stale, other object){
		"it goes on":            func(stale, _ object) { stale["PercentComplete"] = 41.0 },
		"its address is reused": func(stale, _ object) { stale["StartTime"] = "2026-02-01T12:00:00Z" },
		"another one runs":      func(_, other object) { other["Name"] = "Firmware Update" },
	} {
		b, tree := withTasks("Power schedule", "Firmware Update")
		assert.Empty(t, b.FindWrite(false).Marks, "it has no start time")

		tree["/tasks/1"]["StartTime"] = "2026-01-01T12:00:00Z"
		mark := b.FindWrite(false).Marks
		assert.Equal(t, node.WriteNone, b.FindWrite(false, mark).Sign)

		change(tree["/tasks/1"], tree["/tasks/0"])
		assert.Equal(t, node.WriteRunning, b.FindWrite(false, mark).Sign, name)
	}
}
