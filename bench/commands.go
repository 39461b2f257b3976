// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	"ferrite/bench/internal/fill"
	"ferrite/bench/internal/firsthour"
	"ferrite/client"
	"ferrite/internal/host/launch"
)

// FleetCommandsConfig says which commands are timed.
type FleetCommandsConfig struct {
	FirstHourConfig
	Fleets string   // the folder that keeps filled data folders for later runs; "" = none is kept
	Only   []string // some of FleetCommandNames
}

// fleetCommand is a row of the bench. Its line runs in the folder of the turn, and its output becomes a file with its name.
type fleetCommand struct {
	name, line string
	needs      string  // the earlier row whose file it reads
	goal       float64 // seconds, with up to 50,000 nodes; 0 = none
	goalMB     float64
}

// fleetCommands has those last that change the fleet.
var fleetCommands = []fleetCommand{
	{name: "one", line: "node list n000017", goal: 0.1},
	{name: "complete", line: "__complete node show n00001", goal: 0.3},
	{name: "list", line: "node list", goal: 1},
	{name: "fold", line: "node list --fold", goal: 1},
	{name: "fields", line: "node list --fields name,model,serial,bmc", goal: 1},
	{name: "json", line: "node list -o json", goal: 1},
	{name: "csv", line: "node list -o csv", goal: 5, goalMB: 400},
	{name: "ansible", line: "node list -o ansible", goal: 5, goalMB: 400},
	{name: "columns", line: "node list -o csv --fields name,uuid,resource_class,description,extra.rack"},
	{name: "update", line: "node enroll --update columns.out", needs: "columns", goal: 5, goalMB: 400},
	{name: "update-all", line: "node enroll --update csv.out", needs: "csv"},
	{name: "firmware", line: "node firmware", goal: 1},
	{name: "problems", line: "node problems"},
	{name: "erasures", line: "node erasures -o csv"},
	{name: "inventory", line: "node inventory THOUSAND"},
	{name: "doctor", line: "doctor --no-probe --data-dir data", goal: 2},
	{name: "reboot", line: "node power reboot RUNNING --dry-run", goal: 4},
	{name: "undeploy", line: "node undeploy TENTH --dry-run", goal: 2},
	{name: "keep-off", line: "node power soft-off ALL --keep-off cooling --dry-run"},
	{name: "power-restore", line: "node power restore --select kept_off=true --dry-run"},
	{name: "backup", line: "backup fleet.backup"},
	{name: "verify", line: "verify fleet.backup", needs: "backup"},
	{name: "restore", line: "restore fleet.backup --data-dir restored --cluster-key-file data/cluster.key", needs: "backup", goal: 15},
	{name: "support-bundle", line: "support-bundle bundle.tar.gz --no-probe --data-dir data --log-file conductor.log"},
	{name: "set", line: "node set FIFTH extra.ticket=1 --yes", goal: 5},
	{name: "maintenance", line: "node maintenance on FIFTH --reason work --yes", goal: 5},
}

// FleetCommandNames are the rows of FleetCommands.
func FleetCommandNames() (names []string) {
	for _, c := range fleetCommands {
		names = append(names, c.name)
	}
	return names
}

const (
	figWall     = "wall_s"
	figClientMB = "client_mb"
)

// FleetCommands runs everyday commands for a large fleet in use, each as a process of its own.
func FleetCommands(ctx context.Context, cfg FleetCommandsConfig) (*Report, error) {
	if err := cfg.check(ctx); err != nil {
		return nil, err
	}
	folder := filepath.Join(cmp.Or(cfg.Fleets, cfg.Dir), fmt.Sprint("fleet-", cfg.Machines))
	if err := cfg.fillFleet(ctx, folder); err != nil {
		return nil, err
	}

	chosen := slices.DeleteFunc(slices.Clone(fleetCommands), func(c fleetCommand) bool {
		needed := slices.ContainsFunc(fleetCommands, func(later fleetCommand) bool { return later.needs == c.name && slices.Contains(cfg.Only, later.name) })
		return !needed && !slices.Contains(cfg.Only, c.name)
	})
	h := firstHour{cfg.FirstHourConfig, newReport("commands", cfg.Machines, cfg.Rounds)}
	err := h.takeTurns(func(release string, site firsthour.Config) error {
		turn := &commandsTurn{Config: site, row: func(name string) *Row { return h.row(release, name) }}
		return turn.run(ctx, folder, chosen)
	})
	if err != nil {
		return nil, err
	}

	r := h.report
	r.sum()
	for _, c := range chosen {
		ours := h.row(us, c.name)
		r.compare(ours, r.find(h.besideName()+", "+c.name), figWall)
		if ours.Note = "`" + c.line + "`"; c.goal > 0 {
			r.goal("seconds for "+c.name, ours.spread(figWall), c.goal)
		}
		if c.goalMB > 0 {
			r.goal("MB of the client for "+c.name, ours.spread(figClientMB), c.goalMB)
		}
	}
	r.Notes = append(r.Notes, fmt.Sprintf("A lone conductor that reads no BMC, on a fresh copy of the data in each turn. Each node is deployed, and has four ports, "+
		"100 firmware components, a problem, a past erasure, and an inventory of 100 KB that %d nodes share. The last tenth is kept off. "+
		"client_mb is the peak of resident memory. Each command waits until the conductor is at rest.", fill.Alike))
	return r, nil
}

// commandsTurn is the conductor of one release.
type commandsTurn struct {
	firsthour.Config
	row       func(name string) *Row
	api       string
	conductor procfs.Proc
}

func (t *commandsTurn) run(ctx context.Context, fleet string, commands []fleetCommand) error {
	t.Say("start")
	free, err := launch.Cluster("", "127.0.0.1")
	if err != nil {
		return err
	}
	lone := launch.Conductor{Name: "bench", Dir: filepath.Join(t.Dir, "data"), API: free[0].API, NATS: free[0].NATS}
	if text, err := exec.CommandContext(ctx, "cp", "-a", fleet, lone.Dir).CombinedOutput(); err != nil {
		return fmt.Errorf("copying the fleet: %w: %s", err, text)
	}

	// With an interval of 0, the problems would be hidden.
	args := append([]string{"serve", "--sync-power-state-interval", "8760h", "--health-check-interval", "8760h"}, lone.Flags()...)
	began := time.Now()
	p, err := launch.Start(launch.Command(t.Binary, args...), filepath.Join(t.Dir, "conductor.log"))
	if err != nil {
		return err
	}
	defer p.Kill()
	t.api = "http://" + lone.API
	api := client.New(t.api)
	defer api.Close()
	if err := launch.Await(ctx, 10*time.Minute, func() error { _, err := api.GetNode(ctx, ident(0)); return err }, p); err != nil {
		return err
	}
	if t.conductor, err = procfs.NewProc(p.Cmd.Process.Pid); err != nil {
		return err
	}
	t.row("start").set(figWall, time.Since(began).Seconds()).set("conductor_cpu_s", t.cpu())
	t.rest(ctx)
	if err := launch.Await(ctx, 10*time.Minute, func() error { _, err := api.LiftDoubt(ctx); return err }, p); err != nil { // about the copy
		return err
	}

	for _, c := range commands {
		t.Say(c.name)
		if err := t.measure(ctx, c); err != nil {
			return fmt.Errorf("ferrite %s: %w", c.line, err)
		}
	}
	return nil
}

func (t *commandsTurn) cpu() float64 {
	stat, _ := t.conductor.Stat() // the next command notices a conductor that has ended
	return stat.CPUTime()
}

// rest waits for the work that follows a start or a command, for up to two minutes.
func (t *commandsTurn) rest(ctx context.Context) {
	const moment = 300 * time.Millisecond
	for range 400 {
		if before := t.cpu(); pause(ctx, moment) != nil || t.cpu()-before < firsthour.RestShare*moment.Seconds() {
			return
		}
	}
}

func (t *commandsTurn) measure(ctx context.Context, c fleetCommand) error {
	first := func(count int) string { return fmt.Sprintf("n[000000-%06d]", count-1) }
	n := t.Machines
	targets := strings.NewReplacer("ALL", first(n), "RUNNING", first(n-n/10), "FIFTH", first(n/5), "TENTH", first(n/10), "THOUSAND", first(min(n, 1000)))
	out, err := os.Create(filepath.Join(t.Dir, c.name+".out"))
	if err != nil {
		return err
	}
	defer out.Close()
	cmd := launch.Command(t.Binary, strings.Fields(targets.Replace(c.line))...)
	cmd.Dir, cmd.Stdout, cmd.Env = t.Dir, out, append(cmd.Env, "FERRITE_API="+t.api)

	t.rest(ctx)
	before, began := t.cpu(), time.Now()
	p, err := launch.Start(cmd, "")
	if err != nil {
		return err
	}
	defer p.Kill()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-p.Done:
	}
	ended := cmd.ProcessState
	if !ended.Success() {
		return fmt.Errorf("%s: %.2000s", ended, p)
	}
	row := t.row(c.name).set(figWall, time.Since(began).Seconds()).set("conductor_cpu_s", t.cpu()-before)
	row.set("client_cpu_s", (ended.UserTime()+ended.SystemTime()).Seconds()).set(figClientMB, float64(ended.SysUsage().(*syscall.Rusage).Maxrss)*1024/1e6)
	return nil
}
