// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// compressors are reused, because each takes about a megabyte and thousands of agents may send logs at once.
var compressors = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

func collectLogs(p *process, _ fields) (any, *failure) {
	return map[string]string{"system_logs": p.logs()}, nil
}

// logs packs what a ramdisk with systemd sends: the journal of this boot and the output of some commands, as base64 of a gzipped tar.
// Like the real ones, they show the kernel's parameters.
func (p *process) logs() string {
	var journal, cmdline strings.Builder
	now := time.Now().UTC()
	record := func(level, format string, args ...any) {
		fmt.Fprintf(&journal, "%s localhost ironic-python-agent[200]: %s 200 %s root [-] %s\n",
			now.Format("Jan 02 15:04:05"), now.Format("2006-01-02 15:04:05.000"), level, fmt.Sprintf(format, args...))
	}
	for _, key := range slices.Sorted(maps.Keys(p.params)) {
		cmdline.WriteString(" " + key + "=" + p.params[key])
	}
	record("INFO", "Starting ironic-python-agent")
	p.m.mu.Lock()
	for _, c := range p.commands {
		if record("INFO", "command %s: %s", c.name, c.status); c.err != nil {
			record("ERROR", "%s: %s", c.err.Type, c.err.Message)
		}
	}
	p.m.mu.Unlock()

	var packed bytes.Buffer
	z, _ := compressors.Get().(*gzip.Writer)
	defer compressors.Put(z)
	z.Reset(&packed)
	files := tar.NewWriter(z)
	for _, f := range [][2]string{
		{"journal", journal.String()},
		{"dmesg", "[    0.000000] Command line:" + cmdline.String() + "\n"},
		{"ip_addr", "2: eth0: <BROADCAST,MULTICAST,UP,LOWER_UP> mtu 1500\n    link/ether " + p.m.mac() + "\n"},
		{"lsblk", "KNAME MODEL          SIZE ROTA TYPE\nsda   Simulated disk  10G    0 disk\n"},
		{"lsblk-full", p.blockDevices()},
		{"udev/sda", `{"DEVNAME": "/dev/sda", "DEVTYPE": "disk"}`},
	} {
		_ = files.WriteHeader(&tar.Header{Name: f[0], Mode: 0o644, Size: int64(len(f[1])), ModTime: now}) // writes to memory cannot fail
		_, _ = files.Write([]byte(f[1]))
	}
	_, _ = files.Close(), z.Close()
	return base64.StdEncoding.EncodeToString(packed.Bytes())
}

// blockDevices is a part of what "lsblk --output-all --pairs" prints. Nothing else of an agent shows what is on its disks.
func (p *process) blockDevices() string {
	p.m.mu.Lock()
	defer p.m.mu.Unlock()

	var text strings.Builder
	row := func(name, kind, parent, flags string) {
		partType := ""
		switch {
		case flags != "":
			partType = "0x83" // Linux, in an MBR
		case kind == "part":
			partType = "0fc63daf-8483-4772-8e79-3d69d8477de4" // Linux, in a GPT
		}
		fmt.Fprintf(&text, "FSTYPE=\"\" KNAME=%q PARTFLAGS=%q PARTTYPE=%q PKNAME=%q TYPE=%q\n",
			strings.TrimPrefix(name, "/dev/"), flags, partType, strings.TrimPrefix(parent, "/dev/"), kind)
	}
	for _, d := range p.m.ownDrives() {
		row(d.Name, "disk", "", "")

		flags := ""
		if d.Boots {
			flags = "0x80"
			d.Partitions = max(d.Partitions, 1)
		}
		for number := 1; number <= d.Partitions; number++ {
			row(fmt.Sprint(d.partition(number)["name"]), "part", d.Name, flags)
			flags = ""
		}
	}
	return text.String()
}
