// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package demo

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/ui"
	"ferrite/internal/host/launch"
)

// demoMember is one conductor of a demo: a process that may be killed and started again.
type demoMember struct {
	name      string
	args      []string
	api, nats string
	cluster   *demoCluster
	warnings  repeats

	process atomic.Pointer[launch.Process] // the latest
	killed  atomic.Pointer[launch.Process] // the latest that the demo has killed
}

// start begins the process.
func (m *demoMember) start() error {
	log, stderr, err := os.Pipe()
	if err != nil {
		return err
	}
	defer stderr.Close()
	cmd := launch.Command("/proc/self/exe", m.args...)
	cmd.Args[0], cmd.Stderr = os.Args[0], stderr
	p, err := launch.Start(cmd, "")
	if err != nil {
		return errors.Join(fmt.Errorf("conductor %s: %w", m.name, err), log.Close())
	}
	m.process.Store(p)
	go m.attend(p, log)
	return nil
}

// attend reads the process's log until it ends.
func (m *demoMember) attend(p *launch.Process, log *os.File) {
	defer log.Close()
	lines, last := bufio.NewScanner(log), ""
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		last = lines.Text()
		m.heard(last)
	}
	_, _ = io.Copy(io.Discard, log) // a line too long: it must not block
	<-p.Done
	switch how := p.Cmd.ProcessState; {
	case m.killed.Load() == p, m.process.Load() != p: // the demo has killed or replaced it
	case how.Exited():
		m.cluster.ended(m, how, last)
	default:
		m.cluster.struck(m)
	}
}

// heard handles a log line: it shows warnings and leader changes.
func (m *demoMember) heard(line string) {
	var x map[string]any
	if json.Unmarshal([]byte(line), &x) != nil {
		m.cluster.d.say("%s  %s", m.name, ui.Plain(line))
		return
	}
	level, _ := x["level"].(string)
	text, _ := x["msg"].(string)
	colour := map[string]string{"WARN": ui.Yellow, "ERROR": ui.Red}[level]
	switch {
	case text == "a conductor leads the log" && x["here"] == true:
		text = m.name + " leads the log"
		m.cluster.d.say("%s  %s", m.cluster.d.colour.Paint(ui.Dim, m.name), text)
	case colour != "" && !m.cluster.quiet(text) && !followsElection(x):
		for _, k := range []string{"name", "peer", "reason", "error", "text"} {
			if v, ok := x[k]; ok {
				text += fmt.Sprintf("  %s=%v", k, v)
			}
		}
		if m.warnings.isNew(text, time.Now()) {
			m.cluster.d.say("%s  %s", m.cluster.d.colour.Paint(colour, m.name), ui.Plain(text))
		}
	}
}

// repeatAfter is how long a warning is not shown again. During an election, each busy node logs the same one.
const repeatAfter = 30 * time.Second

// repeats remembers the lines that were shown lately.
type repeats struct {
	mu    sync.Mutex // guards shown
	shown map[string]time.Time
}

// isNew reports whether a line should be shown now, and remembers it if so.
func (r *repeats) isNew(line string, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.shown, func(_ string, at time.Time) bool { return now.Sub(at) >= repeatAfter })
	if _, found := r.shown[line]; found {
		return false
	}
	if r.shown == nil {
		r.shown = map[string]time.Time{}
	}
	r.shown[line] = now
	return true
}

// quiet reports whether a log line repeats the demo's own output or is normal at startup.
func (c *demoCluster) quiet(text string) bool {
	return slices.ContainsFunc([]string{"a peer does not answer", "waiting for the other conductors", "a conductor is gone", "a member of the gossip cannot be taken into the log"},
		func(s string) bool { return strings.HasPrefix(text, s) })
}

// followsElection reports whether a log line is about a write that has met a change of the leader. The conductor repeats such a write,
// and has a line of its own for a leader that stays away.
func followsElection(line map[string]any) bool { return line["no_leader"] == true }

func (m *demoMember) pid() int { return m.process.Load().Cmd.Process.Pid }

func (m *demoMember) alive() bool {
	p := m.process.Load()
	return p.Runs() && p != m.killed.Load()
}

// kill stops the process as a power cut would, and waits until it is gone.
func (m *demoMember) kill() {
	p := m.process.Load()
	m.killed.Store(p)
	p.Kill()
}

// ask is GET /v1/x/cluster.
func (m *demoMember) ask(ctx context.Context) (*client.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	api := client.New("http://"+m.api, client.WithUserAgent("ferrite-demo"))
	defer api.Close()
	return api.Cluster(ctx)
}
