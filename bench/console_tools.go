// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/creack/pty"
)

// toolConsoles is how many consoles each tool carries, with a process for each.
const toolConsoles = 10

var consoleTools = []struct{ name, args string }{
	{"ipmitool", "-I lanplus -C 17 -H %s -p %d -U admin -P password sol activate"},
	{"ipmiconsole", "-I 17 -h %s:%d -u admin -p password"},
}

// startTools connects the tools to the BMCs that follow the conductor's, and returns those for which that works.
func (b *consoleBench) startTools(p peers) (all []*audience) {
	for k, t := range consoleTools {
		a := &audience{row: b.report.row(t.name, fmt.Sprintf("%d processes, all printing; no recording, no network viewer", toolConsoles))}
		if err := b.startTool(a, t.name, t.args, b.cfg.Nodes+k*toolConsoles); err != nil {
			p.leaveOut(a.row, err)
			continue
		}
		all = append(all, a)
	}
	return all
}

// startTool opens the consoles of one tool, from BMC first on.
func (b *consoleBench) startTool(a *audience, name, args string, first int) error {
	path, err := tool(name)
	if err != nil {
		return err
	}
	b.report.Versions[name] = version(name)
	var pids []int
	a.cpu = func() (time.Duration, error) { return processCPU(pids) }
	for i := first; i < first+toolConsoles; i++ {
		at := b.fleet.Addr(i)
		cmd := exec.CommandContext(b.ctx, path, strings.Fields(fmt.Sprintf(args, at.Addr(), at.Port()))...)
		if err := b.startInTerminal(cmd, a.newScreen()); err != nil {
			return err
		}
		a.machines, pids = append(a.machines, b.fleet.BMC(i)), append(pids, cmd.Process.Pid)
		kb, _ := proc(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid), "RssAnon:")
		a.row.add(figConsoleBytes, float64(kb<<10))
	}
	return nil
}

// measureTools gives each tool its turn, and returns those that have not failed.
func (b *consoleBench) measureTools(p peers, tools []*audience) (left []*audience) {
	for _, a := range tools {
		if err := a.measure(b.ctx, b.cfg.For); err != nil {
			p.leaveOut(a.row, err)
			continue
		}
		left = append(left, a)
	}
	return left
}

// startInTerminal starts a tool, waits for its greeting and copies its further output to w.
func (b *consoleBench) startInTerminal(cmd *exec.Cmd, w io.Writer) error {
	tty, err := pty.Start(cmd)
	if err != nil {
		return err
	}
	b.closers = append(b.closers, func() { _, _, _ = cmd.Process.Kill(), cmd.Wait(), tty.Close() })
	out := bufio.NewReader(tty)
	for said := ""; !strings.Contains(said, "[SOL "); {
		line, err := out.ReadString('\n')
		if said += line; err != nil {
			return toolError("it opened no console", nil, said)
		}
	}
	go func() { _, _ = io.Copy(w, out) }()
	return nil
}

// processCPU sums the CPU time of running processes. It reads schedstat, because stat counts in steps of 10 ms.
func processCPU(pids []int) (sum time.Duration, err error) {
	for _, pid := range pids {
		threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid))
		for _, dir := range threads {
			var used time.Duration
			text, err := os.ReadFile(filepath.Join(dir, "schedstat"))
			if err == nil {
				_, err = fmt.Sscan(string(text), &used)
			}
			if err != nil {
				return 0, fmt.Errorf("CPU time of a tool: %w", err)
			}
			sum += used
		}
	}
	return sum, nil
}
