// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"ferrite/internal/host/launch"
	"ferrite/internal/sched/ctxtime"
)

// Config describes a run.
type Config struct {
	Binary     string
	Dir        string // takes the folders and the logs
	Machines   int
	Clients    int           // requests that the script has under way at full load
	Sync       time.Duration // is added to each sync while the disks are slow
	For        time.Duration // how long the disks are slow at full load; each smaller load gets half of it
	Profile    string        // of the gossip
	KillLeader bool          // in the middle of the full load
	Say        func(format string, args ...any)
}

// Figures are the results of a run. Rates are power-ons finished each second.
type Figures struct {
	UsualRate   float64         // on the disks as they are
	SmallRates  map[int]float64 // on slow disks, by the number of clients
	FullRate    float64         // on slow disks at full load
	LastingRate float64         // at full load, once the disks have recovered

	OffIdle, OffLoaded []time.Duration // on slow disks, until each of the person's power-offs has reached its BMC
	Recovery           time.Duration   // from the recovery of the disks until the usual rate is back, or the work is done
	Unfinished         int             // machines that are not on in the end

	RestMemory, PeakMemory int64 // bytes, of the largest conductor
}

const (
	probes       = 6               // power-offs of the person, without load and again with it
	usualClients = 256             // of the script that measures the usual rate
	recoveryTime = 5 * time.Minute // after which the remaining work is given up
)

// smallLoads are numbers of clients. The first just fills the log's groups, and the second has a backlog that is shorter than a permit.
var smallLoads = []int{128, 512}

// Run measures one binary.
func Run(ctx context.Context, cfg Config) (*Figures, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, f := &site{Config: cfg}, &Figures{SmallRates: map[int]float64{}}
	defer s.stop()
	if err := s.start(ctx); err != nil {
		return nil, err
	}
	for _, step := range []func(context.Context, *Figures) error{s.atRest, s.asUsual, s.withoutLoad, s.atSmallLoads, s.atFullLoad} {
		if err := errors.Join(step(ctx, f), ctx.Err()); err != nil {
			return nil, err
		}
	}
	return f, nil
}

// atRest enrolls the fleet, and lets the power sync begin.
func (s *site) atRest(ctx context.Context, f *Figures) error {
	s.Say("enrolling %d machines", s.Machines)
	if err := s.forAll(ctx, len(s.nodes), s.enroll); err != nil {
		return err
	}
	if err := s.forAll(ctx, len(s.nodes), s.setState("provision", "manage")); err != nil {
		return err
	}
	err := launch.Await(ctx, prepareTime, func() error {
		n, err := s.count(ctx, "conductor_nodes", "provision_state", "manageable")
		if n < len(s.nodes) {
			return errors.Join(fmt.Errorf("%d of %d nodes are manageable", n, len(s.nodes)), err)
		}
		return nil
	}, s.processes...)
	if err != nil {
		return err
	}

	s.Say("waiting until the memory is level")
	f.RestMemory = levelMemory(ctx, s.For, s.memory)
	return nil
}

func (s *site) asUsual(ctx context.Context, f *Figures) (err error) {
	s.Say("the usual rate")
	f.UsualRate, err = s.rateWith(ctx, usualClients, 0)
	return err
}

func (s *site) withoutLoad(ctx context.Context, f *Figures) error {
	s.Say("single power-offs with syncs of %s", s.Sync)
	ctx, cancel := context.WithTimeout(ctx, prepareTime)
	defer cancel()
	s.disk.SetSync(s.Sync)
	for i := range probes {
		took, err := s.powerOff(ctx, s.Machines+i)
		if err != nil {
			return err
		}
		f.OffIdle = append(f.OffIdle, took)
		ctxtime.Sleep(ctx, 5*s.Sync) // its outcome and the cursor of its notifications are committed
	}
	return nil
}

func (s *site) atSmallLoads(ctx context.Context, f *Figures) error {
	for _, clients := range smallLoads {
		s.Say("%d requests at a time with syncs of %s", clients, s.Sync)
		rate, err := s.rateWith(ctx, clients, s.Sync)
		if err != nil {
			return err
		}
		f.SmallRates[clients] = rate
	}
	return nil
}

// rateWith measures one load, and then switches the machines off again.
func (s *site) rateWith(ctx context.Context, clients int, sync time.Duration) (float64, error) {
	s.disk.SetSync(sync)
	sc := s.startScript(ctx, s.Machines, clients, 0, s.setState("power", "power on"))
	p := s.follow(ctx, s.For/2)
	sc.stop()
	s.disk.SetSync(0)
	return p.rate(), s.switchAllOff(ctx)
}

// commandPause is ipmi.min_command_interval, which must not hold up the next measurement.
const commandPause = 5 * time.Second

func (s *site) switchAllOff(ctx context.Context) error {
	ctxtime.Sleep(ctx, commandPause)
	if err := launch.Await(ctx, prepareTime, func() error { return s.idle(ctx) }, s.processes...); err != nil {
		return err
	}
	var on []int
	for i := range s.Machines {
		if s.machines.BMC(i).Power() {
			on = append(on, i)
		}
	}
	off := s.setState("power", "power off")
	if err := s.forAll(ctx, len(on), func(i int) order { return off(on[i]) }); err != nil {
		return err
	}
	err := launch.Await(ctx, prepareTime, func() error {
		n, err := s.running(ctx)
		if n > 0 {
			return fmt.Errorf("%d machines have not been switched off", n)
		}
		return err
	}, s.processes...)
	ctxtime.Sleep(ctx, commandPause)
	return err
}

func (s *site) atFullLoad(ctx context.Context, f *Figures) error {
	s.Say("%d requests at a time with syncs of %s", s.Clients, s.Sync)
	s.disk.SetSync(s.Sync)
	// The requests arrive no faster than healthy disks would finish them. All in one moment would measure the CPUs of this host.
	rampUp := min(time.Duration(float64(s.Clients)/max(f.UsualRate, 1)*float64(time.Second)), s.For)
	sc := s.startScript(ctx, s.Machines, s.Clients, rampUp, s.setState("power", "power on"))
	defer sc.stop()
	ctxtime.Sleep(ctx, rampUp)
	day, cancel := context.WithTimeout(ctx, s.For+recoveryTime)
	defer cancel()
	others := s.meanwhile(day, f)
	slow := s.follow(ctx, s.For)

	s.Say("the disks have recovered; %d of %d machines are on", slow.finished(), s.Machines)
	s.disk.SetSync(0)
	recovered := time.Now()
	after := s.follow(ctx, recoveryTime)
	if len(after) == 0 {
		return errors.New("no conductor has answered since the disks recovered")
	}
	f.FullRate, f.PeakMemory = slow.rate(), max(slow.peakMemory(), after.peakMemory())
	f.Unfinished = s.Machines - after.finished()

	after = after.withoutStragglers(s.Machines)
	f.LastingRate, _ = after.lastingRate()
	f.Recovery = after.backAt(f.UsualRate).Sub(recovered)
	return others.Wait()
}

// meanwhile spreads the person's power-offs over the slow time, and kills the leader if that is wanted. The last power-off is sent early
// enough not to profit from the recovery.
func (s *site) meanwhile(ctx context.Context, f *Figures) *errgroup.Group {
	var all errgroup.Group
	f.OffLoaded = make([]time.Duration, probes)
	for i := range probes {
		all.Go(func() (err error) {
			ctxtime.Sleep(ctx, s.For*time.Duration(i+1)/(probes+2))
			f.OffLoaded[i], err = s.powerOff(ctx, s.Machines+probes+i)
			return err
		})
	}
	if s.KillLeader {
		all.Go(func() error {
			ctxtime.Sleep(ctx, s.For/2)
			return launch.Await(ctx, recoveryTime, func() error { return s.killLeader(ctx) }) // an election may be under way
		})
	}
	return &all
}
