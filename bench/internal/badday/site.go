// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package badday

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"ferrite/bench/internal/slowdisk"
	"ferrite/client"
	"ferrite/cluster/clusterkey"
	"ferrite/internal/host/doctor"
	"ferrite/internal/host/launch"
	"ferrite/internal/sim"
)

// site is the conductors, their disk and their machines.
type site struct {
	Config
	disk       slowdisk.Disk
	machines   *sim.Fleet
	nodes      []sim.EnrollNode
	switchedAt []atomic.Pointer[time.Time] // when each machine was last switched off
	conductors []launch.Conductor
	processes  []*launch.Process // in the same order
	observer   *http.Client
}

const conductors = 3

// prepareTime is for each step of the preparation, which is not measured.
const prepareTime = 10 * time.Minute

func (s *site) start(ctx context.Context) error {
	s.observer = &http.Client{Transport: &http.Transport{}, Timeout: 10 * time.Second}
	if err := s.startMachines(ctx); err != nil {
		return err
	}
	key := filepath.Join(s.Dir, "cluster.key")
	if err := os.WriteFile(key, []byte(clusterkey.New()), 0o600); err != nil {
		return err
	}
	var err error
	s.conductors, err = launch.Cluster(key, slices.Repeat([]string{"127.0.0.1"}, conductors)...)
	if err != nil {
		return err
	}
	for _, c := range s.conductors {
		c.Dir = filepath.Join(s.Dir, c.Name)
		args := append(c.Flags(), "--gossip-profile", s.Profile, "--api-max-connections-per-address", "8000") // all of the script's requests get in
		p, err := launch.StartAfter(s.disk.Attach, launch.Command(s.Binary, append([]string{"serve"}, args...)...), c.Dir+".log")
		if err != nil {
			return err
		}
		s.processes = append(s.processes, p)
	}
	return launch.Await(ctx, prepareTime, func() error { return s.formed(ctx) }, s.processes...)
}

func (s *site) startMachines(ctx context.Context) error {
	port, err := launch.Port("127.0.0.1")
	if err != nil {
		return err
	}
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Listen, cfg.AddressBase = s.Machines+2*probes, fmt.Sprint("0.0.0.0:", port), netip.AddrFrom4([4]byte{127, 1, 0, 1})
	s.machines, err = sim.New(cfg)
	if err != nil {
		return err
	}
	s.nodes, s.switchedAt = s.machines.Nodes(), make([]atomic.Pointer[time.Time], cfg.BMCs)
	for i := range cfg.BMCs {
		s.machines.BMC(i).SetPower(i >= s.Machines) // the person's machines come last, and run
	}
	s.machines.OnPower(func(i int, on bool) {
		if !on {
			s.switchedAt[i].Store(new(time.Now()))
		}
	})
	go func() { _ = s.machines.Run(ctx) }() // a failure shows as silent BMCs
	return nil
}

func (s *site) formed(ctx context.Context) error {
	status, err := client.New("http://" + s.conductors[0].API).Cluster(ctx)
	if err != nil {
		return err
	}
	voteless := func(m client.Member) bool { return m.Role != "leader" && m.Role != "voter" }
	if len(status.Members) < conductors || slices.ContainsFunc(status.Members, voteless) {
		return errors.New("the conductors have not formed a cluster")
	}
	return nil
}

func (s *site) stop() {
	s.disk.SetSync(0)
	for _, p := range s.processes {
		p.Kill()
	}
	if s.machines != nil {
		s.machines.Close()
	}
	s.observer.CloseIdleConnections()
}

// api returns the address of a conductor that runs, as a load balancer would; i chooses among them.
func (s *site) api(i int) string {
	if !s.processes[i%conductors].Runs() {
		i++
	}
	return s.conductors[i%conductors].API
}

func (s *site) metrics(ctx context.Context, api string) (doctor.Metrics, error) {
	q, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+api+"/metrics", nil)
	if err != nil {
		return nil, err
	}
	r, err := s.observer.Do(q)
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	return doctor.ReadMetrics(r.Body)
}

// count returns the number of nodes whose records have a state.
func (s *site) count(ctx context.Context, series, label, state string) (int, error) {
	m, err := s.metrics(ctx, s.api(0))
	return m.Count(series, label, state), err
}

// running returns how many of the script's machines are on by their records. The person's count too, until they are switched off.
func (s *site) running(ctx context.Context) (int, error) {
	n, err := s.count(ctx, "conductor_nodes_power", "power_state", "power on")
	for i := s.Machines; i < len(s.nodes); i++ {
		if s.switchedAt[i].Load() == nil {
			n--
		}
	}
	return n, err
}

// idle returns nil if no conductor has an operation or a request under way.
func (s *site) idle(ctx context.Context) error {
	for i := range conductors {
		m, err := s.metrics(ctx, s.api(i))
		if err != nil {
			return err
		}
		if busy := m.Count("conductor_operations") + m.Count("conductor_mailbox_depth"); busy > 0 {
			return fmt.Errorf("a conductor still has %d operations and requests", busy)
		}
	}
	return nil
}

func (s *site) killLeader(ctx context.Context) error {
	for i, c := range s.conductors {
		m, err := s.metrics(ctx, c.API)
		if err == nil && m.Count("conductor_raft_leader") == 1 {
			s.processes[i].Kill()
			return nil
		}
	}
	return errors.New("the log has no leader that could be killed")
}

// memory returns the anonymous memory of the largest conductor, in bytes.
func (s *site) memory() (most int64) {
	for _, p := range s.processes {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Cmd.Process.Pid)) // a killed one has none
		_, rest, _ := strings.Cut(string(status), "RssAnon:")
		var kb int64
		_, _ = fmt.Sscan(rest, &kb)
		most = max(most, kb<<10)
	}
	return most
}
