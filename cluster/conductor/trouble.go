// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"ferrite/internal/config"
	"ferrite/internal/sched/ctxtime"
	"ferrite/persistence"
)

// trouble returns what is wrong with this conductor's disk or data, at any stage. It never waits for the disk.
func (c *core) trouble() persistence.Trouble {
	if log := c.openLog(); log != nil {
		return log.Trouble()
	}
	if t := c.repairing.Load(); t != nil {
		return *t
	}
	return persistence.Trouble{}
}

// troubleMetrics sends the figures of the disk's trouble and upkeep, at any stage.
func (c *core) troubleMetrics(s scrape) {
	now := c.trouble().Kind
	for _, kind := range persistence.TroubleKinds {
		s.add("conductor_disk_trouble", "1 while this conductor's disk hangs (hung), its data awaits a repair (damaged), or a digest differs and no majority decides (disputed).",
			oneIf(kind == now), prometheus.Labels{"kind": string(kind)})
	}
	var done persistence.Upkeep
	if log := c.openLog(); log != nil {
		done = log.Stats().Upkeep
	}
	s.add("conductor_repairs_total", "Repairs of damaged data that have ended.", float64(done.Repairs), nil)
	s.add("conductor_repair_last_time_seconds", "When the last repair ended, as Unix time; 0 = none has since the start.", unixTime(done.Repaired), nil)
	s.add("conductor_scrub_last_time_seconds", "When the whole data folder was last read and found sound, as Unix time; 0 = not since the start.", unixTime(done.Scrubbed), nil)
	s.add("conductor_scrub_interval_seconds", "The setting scrub_interval.", config.Complete(c.cfg.Bounds).ScrubInterval.Seconds(), nil)
}

func unixTime(t time.Time) float64 {
	if t.IsZero() {
		return 0
	}
	return float64(t.Unix())
}

// hungGrace is how long a shutdown goes on after the disk is known to hang. The parts that need no disk end in that time.
const hungGrace = 3 * time.Second

var errEndsHung = errors.New("the disk hangs, so the data folder is left as after a crash; nothing that was acknowledged is lost")

// unlessHung returns the result of a call, or gives up on it when the disk has hung for a grace period.
func (c *Conductor) unlessHung(grace time.Duration, call func() error) error {
	returned := make(chan error, 1)
	running, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		returned <- call()
		stop()
	}()
	for c.store.AwaitHang(running) && ctxtime.Sleep(running, grace) {
		if c.store.Trouble().Kind == persistence.DiskHung {
			return errEndsHung
		}
	}
	return <-returned
}

// writesOrWaitsForDisk is writes, except that a disk that hangs as a whole is no failure. A new process could not even start there, while
// this one reports the cause and returns with the disk. If only one call hangs and the disk answers others, a restart may help.
func (c *Conductor) writesOrWaitsForDisk(ctx context.Context) error {
	err := c.unlessHung(0, func() error { return c.writes(ctx) })
	switch t := c.trouble(); {
	case t.Kind != persistence.DiskHung && errors.Is(err, errEndsHung): // it has just returned
		return nil
	case t.Kind != persistence.DiskHung:
		return err
	case c.store.DiskAnswers():
		return errors.New(t.Text + ", although the disk takes other writes")
	}
	return nil
}
