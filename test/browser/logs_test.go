// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"encoding/base64"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/deploy/ramdisklogs/logbundle"
)

func TestAFailureLinksToTheRamdisksLogs(t *testing.T) {
	const mac = "02:00:00:00:00:01"
	s := newSite(t, 3, "--deploy-kernel", "file:///kernel", "--deploy-ramdisk", "file:///ramdisk")
	n := s.call("POST", "nodes", map[string]any{"name": "n1", "driver": "fake-hardware", "inspect_interface": "agent"})
	s.call("POST", "ports", map[string]any{"node_uuid": n["uuid"], "address": mac})
	p := browse(t, s.url()+"/ui/#node=n1&tab=logs")
	p.sees("main", "No ramdisk logs were found. By default, they are kept only after a failure")
	p.audit("no-ramdisk-logs")
	p.auditOnPhone("no-ramdisk-logs")
	p.click("Events")
	for _, move := range [][2]string{{"manage", "manageable"}, {"inspect", "inspect wait"}} {
		s.call("PUT", "nodes/n1/states/provision", map[string]any{"target": move[0]})
		p.sees("#provision", "^"+move[1]+"$")
	}
	const line = "Jan 01 12:00:00 localhost ironic-python-agent[200]: "
	journal := strings.Repeat(line+"DEBUG Running cmd (subprocess): lsblk -bia --json\n", 200) + line + "INFO password=hunter2\n" + line + "ERROR no disks " + markup + "\n"
	archive := logbundle.Pack(logbundle.About{}, []logbundle.File{{Name: "journal", Text: journal}, {Name: "lsblk", Text: "sr0 rom\n"}, {Name: markup}}, strings.Clone)
	s.call("POST", "continue_inspection", map[string]any{
		"inventory": map[string]any{"interfaces": []any{map[string]any{"name": "eth0", "mac_address": mac}}},
		"error":     "no disks", "logs": base64.StdEncoding.EncodeToString(archive),
	})
	p.sees(".progress", "no disks")
	s.conductors[2].kill()

	p.click("Read the ramdisk's logs")
	p.sees(".log-files pre", `password=\*{6}[^]*`+regexp.QuoteMeta(markup))
	p.sees(".note", "Conductor c3 was not asked")
	assert.Zero(t, eval[int](p, `$$("[onerror]").length`))
	assert.Positive(t, eval[float64](p, `$(".log-files pre").scrollTop`), "the page shows the end of the journal")
	assert.Equal(t, "application/gzip", eval[string](p, `(await fetch($(".log-files [download]").href)).headers.get("Content-Type")`))
	p.audit("ramdisk-logs")
	p.click("lsblk")
	p.sees(".log-files pre", "^sr0 rom")
}
