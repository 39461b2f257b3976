// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/internal/host/launch"
)

// The tools that operators use today. Their CPU is that of their processes.

const (
	ipmipowerBatch  = 5000 // hosts that one ipmipower takes: it opens a descriptor for each
	ipmitoolSample  = 200  // BMCs that ipmitool is measured with: it takes a process each
	ipmitoolWorkers = 8    // at a time, as Ironic's power sync does
)

// tool finds a program, or says which package has it.
func tool(name string) (string, error) {
	path, err := exec.LookPath(name)
	if err != nil {
		return "", fmt.Errorf("%w; install it: apt-get install %s", err, map[string]string{"ipmipower": "freeipmi-tools", "ipmiconsole": "freeipmi-tools", "ipmitool": "ipmitool"}[name])
	}
	return path, nil
}

// ipmiTools returns the wanted tools that are installed.
func (p peers) ipmiTools(against []string, bmcs, port int) (all []contender) {
	sampled := min(bmcs, ipmitoolSample)
	for _, x := range []struct {
		program, name string
		every, fanOut int
		note          string // has the fan-out
		round         func(path string, fanOut int) (sample, error)
	}{
		{
			"ipmipower", powerName, 2, min(bmcs, ipmipowerBatch), "a session per poll, %d hosts in one process",
			func(path string, hosts int) (sample, error) { return ipmipower(p.ctx, path, port, hosts) },
		},
		{
			"ipmitool", toolName, 3, ipmitoolWorkers, "a session and a process per poll, " + strconv.Itoa(sampled) + " of the BMCs, %d processes at a time",
			func(path string, workers int) (sample, error) { return ipmitool(p.ctx, path, port, sampled, workers) },
		},
	} {
		if !slices.Contains(against, x.program) {
			continue
		}
		row := p.report.row(x.name, "")
		path, err := tool(x.program)
		if err != nil {
			p.leaveOut(row, err)
			continue
		}
		all = append(all, p.enter(peer{
			row: row, every: x.every, fanOut: x.fanOut, note: func(fanOut int) string { return fmt.Sprintf(x.note, fanOut) },
			round: func(fanOut int) (sample, error) { return x.round(path, fanOut) },
		}))
	}
	return all
}

// ipmipower asks hosts BMCs in one process.
func ipmipower(ctx context.Context, path string, port, hosts int) (sample, error) {
	names := make([]string, hosts)
	for i := range names {
		names[i] = fmt.Sprintf("%s:%d", bmcAddress(i), port)
	}
	c := exec.CommandContext(ctx, path, "-D", "LAN_2_0", "-I", "17", "-u", "admin", "-p", "password", "--stat", "-C", "-h", strings.Join(names, ","))
	start := time.Now()
	out, err := c.CombinedOutput()
	took := time.Since(start)
	if off, other := powerResults(string(out)); off != hosts || err != nil {
		return sample{}, toolError(fmt.Sprintf("%d of %d BMCs answered", off, hosts), err, other)
	}
	used := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	return sample{Rate: float64(hosts) / took.Seconds(), CPU: float64(used.Nanoseconds()) / 1e3 / float64(hosts)}, nil
}

// ipmitool asks hosts BMCs, each by a process of its own, workers at a time. It starts no process after a failure.
func ipmitool(ctx context.Context, path string, port, hosts, workers int) (sample, error) {
	var used atomic.Int64 // nanoseconds
	var hasFailed atomic.Bool
	start := time.Now()
	failed := inParallel(workers, hosts, func(i int) error {
		if hasFailed.Load() {
			return nil
		}
		c := exec.CommandContext(ctx, path, "-I", "lanplus", "-C", "17", "-H", bmcAddress(i).String(), "-p", strconv.Itoa(port),
			"-U", "admin", "-P", "password", "power", "status")
		if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), "is off") {
			hasFailed.Store(true)
			return toolError("no power state of "+bmcAddress(i).String(), err, string(out))
		}
		used.Add(int64(c.ProcessState.UserTime() + c.ProcessState.SystemTime()))
		return nil
	})
	return sample{Rate: float64(hosts) / time.Since(start).Seconds(), CPU: float64(used.Load()) / 1e3 / float64(hosts)}, failed
}

// toolError says what is missing, how a tool has ended, and the last line of what it has said.
func toolError(what string, exit error, said string) error {
	if exit != nil {
		what += "; " + exit.Error()
	}
	if said = strings.TrimSpace(said); said != "" {
		what += fmt.Sprintf("; it said %.100q", said[strings.LastIndexByte(said, '\n')+1:])
	}
	return errors.New(what)
}

// powerResults returns how many hosts ipmipower shows as off, and its last other result. Its output is consolidated, because it loses
// lines otherwise when thousands come at once: a list of hosts between two rules is followed by their result.
func powerResults(out string) (off int, other string) {
	hosts := 0
	for line := range strings.Lines(out) {
		line = strings.TrimSpace(line)
		switch _, result, single := strings.Cut(line, ": "); {
		case line == "" || strings.HasPrefix(line, "---"):
		case single:
			other = result
		case strings.HasPrefix(line, "127."):
			hosts = folded(line)
		case line == "off":
			off += hosts
		default:
			other = line
		}
	}
	return off, other
}

// folded counts the hosts of a list like "127.1.0.[1-255],127.1.1.7".
func folded(list string) (n int) {
	depth, from := 0, 0
	for i, c := range list + "," {
		switch {
		case c == ',' && depth == 0:
			n, from = n+ranges(list[from:i]), i+1
		case c == '[':
			depth++
		case c == ']':
			depth--
		}
	}
	return n
}

// ranges counts one name with at most one bracket: "127.1.0.[1-3,7]" is 4.
func ranges(part string) int {
	_, in, ok := strings.Cut(part, "[")
	if !ok {
		if part == "" {
			return 0
		}
		return 1
	}
	in, _, _ = strings.Cut(in, "]")
	n := 0
	for r := range strings.SplitSeq(in, ",") {
		a, b, two := strings.Cut(r, "-")
		low, err := strconv.Atoi(a)
		high := low
		if two && err == nil {
			high, err = strconv.Atoi(b)
		}
		if err == nil {
			n += high - low + 1
		}
	}
	return n
}

// freePort finds a port for a simulator, whose BMCs share it.
func freePort() (int, error) { return launch.Port("0.0.0.0") }
