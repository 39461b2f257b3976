// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"ferrite/bench/internal/fill"
	"ferrite/bench/internal/machines"
	"ferrite/node"
	"ferrite/persistence/datadir"
	"ferrite/persistence/logfile"
)

// driveMachines are deployed together in one turn of weighDrive.
const driveMachines = 5

// weighDrive measures what a config drive adds to the log. Agents install the machines, because their flow has the most entries. Every
// turn has machines of its own, so that none has a history.
func weighDrive(ctx context.Context, cfg WeightConfig, r *Report) error {
	s := &installation{
		ctx: ctx, cfg: DeployConfig{BMCs: 2 * driveMachines * cfg.Rounds, Progress: cfg.Progress}, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir},
	}
	defer s.close()
	if err := s.begin(s.startAlone, 0); err != nil {
		return err
	}
	if err := s.each(s.setImage); err != nil {
		return err
	}
	cfg.say("installing machines without and with a config drive")
	const figure = "deployment_log_bytes"
	without, with := r.row(us+", deployment by an agent, no drive", ""), r.row(us+", deployment by an agent, with a drive", "")
	var added []float64
	for round := range cfg.Rounds {
		first, size := 2*driveMachines*round, cfg.DriveKB*1000
		bare, err := s.logOfDeployment(first, 0)
		if err != nil {
			return err
		}
		loaded, err := s.logOfDeployment(first+driveMachines, size)
		if err != nil {
			return err
		}
		without.add(figure, bare)
		with.add(figure, loaded)
		added = append(added, (loaded-bare)/float64(len(machines.Drive(0, size))))
		cfg.step(round+1, cfg.Rounds)
	}
	r.goal("bytes that a drive adds to the log of a deployment : its size", SpreadOf(added), 1.5)
	return nil
}

// logOfDeployment installs driveMachines machines from first on, and returns the log's bytes for each. Size 0 means no drive.
func (s *installation) logOfDeployment(first, size int) (float64, error) {
	ctx, cancel := context.WithTimeout(s.ctx, longest)
	defer cancel()
	used, err := s.at.during(func() error {
		return inParallel(driveMachines, driveMachines, func(i int) error {
			body := map[string]any{}
			if size > 0 {
				body["configdrive"] = machines.Drive(first+i, size)
			}
			if err := s.api.SetProvisionWith(ctx, ident(first+i), "active", body); err != nil {
				return err
			}
			_, err := s.api.WaitProvision(ctx, ident(first+i), node.Active)
			return err
		})
	})
	return used.Log / driveMachines, err
}

// What a returning conductor has missed, in bytes of the log. The log is cut by whole files, so it takes more than one file to force a
// snapshot.
const (
	entriesBacklog  = 8 << 20
	snapshotBacklog = logfile.SegmentSize + 2<<20
)

// lastPatches of a bare node follow a backlog, so that the leader no longer has it in memory.
const lastPatches = 300

// returning is a cluster whose last member is behind a slow link.
type returning struct {
	WeightConfig
	crew   crew
	at     []*helper
	setups []setup
	nodes  int // stored so far
}

const away = members - 1

// weighCatchUp measures the bytes that a returning conductor is sent: once as a snapshot, and once as entries.
func weighCatchUp(ctx context.Context, cfg WeightConfig, r *Report) (err error) {
	c := &returning{WeightConfig: cfg, crew: crew{ctx: ctx, self: cfg.Self, dir: cfg.Dir}}
	defer c.crew.goHome()
	cfg.say("starting %d conductors", members)
	if c.at, c.setups, err = c.crew.hireMembers(setup{Mbit: cfg.Mbit}); err != nil {
		return err
	}
	if err := c.seed(1); err != nil { // for lastPatches
		return err
	}
	if err := c.addReal(1); err != nil { // a cluster begins to store large values apart only while all conductors are present
		return err
	}
	for _, x := range []struct {
		lacks    string
		snapshot bool
	}{{"the snapshot", true}, {"the entries that it lacks", false}} {
		row := r.row(fmt.Sprintf("%s, a returning conductor gets %s", us, x.lacks), "")
		if err := c.turn(row, x.snapshot); err != nil {
			return fmt.Errorf("%s: %w", x.lacks, err)
		}
		r.goal(fmt.Sprintf("bytes sent to a returning conductor at %d Mbit/s : %s", cfg.Mbit, x.lacks), row.spread("sent_mb").times(1/row.spread("lacking_mb").Median), 1.3)
	}
	r.Notes = append(r.Notes, "A returning conductor is one of three, and has missed the filling of real fake-hardware nodes. sent_mb is all that the others "+
		"send it over TCP until it has caught up. A snapshot counts with the size of a backup.")
	return nil
}

// turn stops the last member, lets it miss writes, and brings it back.
func (c *returning) turn(row *Row, snapshot bool) error {
	if err := c.caughtUp(time.Minute); err != nil {
		return err
	}
	c.at[away].fire()
	c.say("filling real nodes while %s is stopped", name(away))
	lacking, err := c.miss(snapshot)
	if err != nil {
		return err
	}
	before, err := c.sent(c.at[:away])
	if err != nil {
		return err
	}
	onTheLink := time.Duration(8 * lacking / float64(c.Mbit) * float64(time.Microsecond))
	c.say("%s returns and lacks %.0f MB, %s of its link", name(away), lacking/1e6, onTheLink.Round(time.Second))
	began := time.Now()
	if err := c.comeBack(5*onTheLink + time.Minute); err != nil {
		return err
	}
	took := time.Since(began)
	after, err := c.sent(c.at)
	if err != nil {
		return err
	}
	if _, size, _ := datadir.Folder(c.setups[away].Dir).Usage(); snapshot && size == 0 {
		return errors.New("the conductor has caught up without a snapshot")
	}
	row.set("lacking_mb", lacking/1e6).set("sent_mb", (after-before)/1e6).set("catch_up_s", took.Seconds())
	return nil
}

// seed stores more nodes.
func (c *returning) seed(count int) error {
	_, err := c.at[0].ask(request{Do: "seed fakes", From: c.nodes, N: count})
	c.nodes += count
	return err
}

// addReal stores and deploys more real nodes.
func (c *returning) addReal(count int) error {
	if err := c.seed(count); err != nil {
		return err
	}
	return fillAll(fill.Order{First: c.nodes - count, Drive: c.DriveKB * 1000, Deploy: true}, count, ident, Progress{}, c.at[0].fill)
}

// miss writes the backlog and returns the bytes that the stopped member needs.
func (c *returning) miss(snapshot bool) (lacking float64, err error) {
	const step = 4 // nodes
	backlog := entriesBacklog
	if snapshot {
		backlog = snapshotBacklog
	}
	for lacking < float64(backlog) {
		used, err := c.at[0].during(func() error { return c.addReal(step) })
		if err != nil {
			return 0, err
		}
		lacking += used.Log
		c.step(min(int(lacking), backlog), backlog)
	}
	used, err := c.at[0].patch(c.crew.ctx, 1, c.nodes*lastPatches, lastPatches)
	if err != nil || !snapshot {
		return lacking + used.Log, err
	}
	for _, h := range c.at[:away] {
		if err := h.compact(c.crew.ctx); err != nil {
			return 0, err
		}
	}
	return c.at[0].backup(c.crew.ctx, io.Discard)
}

// comeBack starts the last member and waits until it has caught up.
func (c *returning) comeBack(patience time.Duration) error {
	h, err := start(c.crew.ctx, c.Self, c.setups[away])
	if err != nil {
		return err
	}
	c.crew.all, c.at[away] = append(c.crew.all, h), h
	limit := time.AfterFunc(patience, h.kill)
	if err = h.ready(); err == nil {
		err = c.caughtUp(patience)
	}
	if !limit.Stop() {
		return fmt.Errorf("the conductor has not caught up within %s", patience.Round(time.Second))
	}
	return err
}

// caughtUp waits until the last member has applied what the first has now.
func (c *returning) caughtUp(patience time.Duration) error {
	goal, err := c.at[0].usage()
	if err != nil {
		return err
	}
	late := await(c.crew.ctx, patience, func() bool {
		var now usage
		now, err = c.at[away].usage()
		return err != nil || now.Applied >= goal.Applied
	})
	return errors.Join(late, err)
}

// sent sums up what has crossed the slow link.
func (c *returning) sent(by []*helper) (bytes float64, err error) {
	for _, h := range by {
		u, err := h.usage()
		if err != nil {
			return 0, err
		}
		bytes += u.Sent
	}
	return bytes, nil
}
