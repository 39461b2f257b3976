// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package toyshell

import (
	"cmp"
	"strconv"
	"strings"
	"time"
)

const (
	bootPace = 120 * time.Millisecond
	seqPace  = 500 * time.Microsecond // about 115,200 baud
	maxSeq   = 1_000_000

	help = "This machine is simulated. Its commands:\r\n" +
		"  echo TEXT   print the text\r\n" +
		"  seq N       count to N; Ctrl-C stops it\r\n" +
		"  clear, date, hostname, reboot, uname\r\n"
)

// Boot starts or resets the machine. It reaches its prompt in about a second; device "" is the disk.
func (m *Machine) Boot(now time.Time, device string) {
	const ok = "[\x1b[32m  OK  \x1b[0m] "
	lines := []string{
		"\r\n\x1b[1mFerrite simulated firmware\x1b[0m",
		"Memory test passed",
		"Booting from " + cmp.Or(device, "disk") + " ...",
		"[    0.000000] Command line: console=ttyS0,115200",
		"[    0.412007] eth0: link up",
		ok + "Mounted the root file system.",
		ok + "Started the network.",
		ok + "Started a shell on ttyS0.",
		"\r\nWelcome to " + m.Name + ". Type help for the commands.",
	}
	m.Resume()
	m.job = job{text: func(i int) string { return lines[i] }, lines: len(lines), pace: bootPace, due: now}
}

func (m *Machine) execute(now time.Time, line string) {
	command, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
	rest = strings.TrimSpace(rest)
	switch command {
	case "":
	case "help":
		m.printf(help)
	case "echo":
		m.printf("%s\r\n", rest)
	case "clear":
		m.printf("\x1b[H\x1b[2J")
	case "date":
		m.printf("%s\r\n", now.UTC().Format(time.UnixDate))
	case "hostname":
		m.printf("%s\r\n", m.Name)
	case "uname":
		m.printf("Linux %s (simulated)\r\n", m.Name)
	case "reboot":
		m.Boot(now, "")
	case "seq":
		n, err := strconv.Atoi(rest)
		if err != nil || n < 1 || n > maxSeq {
			m.printf("seq: wanted a number from 1 to %d, found %q\r\n", maxSeq, rest)
			return
		}
		m.job = job{text: func(i int) string { return strconv.Itoa(i + 1) }, lines: n, pace: seqPace, due: now}
	default:
		m.printf("%s: command not found; try help\r\n", command)
	}
}
