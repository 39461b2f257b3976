// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"ferrite/internal/diskimage"
	"ferrite/internal/host/launch"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/redfish"
)

// startMachines simulates the fleet until ctx ends, and writes the file that enrolls it. A simulator's failure shows as silent BMCs.
func (s *site) startMachines(ctx context.Context) error {
	port, err := launch.Port("127.0.0.1")
	if err != nil {
		return err
	}
	cfg := sim.Defaults()
	cfg.BMCs, cfg.Profile, cfg.Hurry = s.Machines, s.Profile, s.Hurry
	cfg.Listen = fmt.Sprint("0.0.0.0:", port)
	cfg.Witness = func(e sim.Event) {
		if e.Kind == sim.Boots {
			s.starts.add(s.machines.Addr(e.Machine).Addr())
		}
	}
	s.machines, err = sim.New(cfg)
	if err != nil {
		return err
	}
	for i := range s.Machines {
		s.machines.BMC(i).SetPower(s.beginsOn() || i < s.running)
	}

	s.machines.Attach(noSoftware{})
	if s.runs(Provide) {
		if err := s.startAgents(ctx); err != nil {
			return err
		}
	}
	nodes := s.machines.Nodes()
	if s.Redfish {
		web, err := redfish.New(redfish.Config{Listen: cfg.Listen}, s.machines)
		if err != nil {
			return err
		}
		for i := range nodes {
			nodes[i].Driver, nodes[i].DriverInfo = "redfish", web.DriverInfo(i)
		}
		go func() { _ = web.Run(ctx) }()
	}
	go func() { _ = s.machines.Run(ctx) }()

	list, err := json.Marshal(map[string]any{"nodes": nodes})
	if err != nil {
		return err
	}
	return os.WriteFile(s.nodesFile(), list, 0o600)
}

// noSoftware makes a fleet without agents report its boots.
type noSoftware struct{}

func (noSoftware) Boot(int, string) {}
func (noSoftware) Off(int)          {}

// startAgents lets the machines boot from the conductor. One small image is their kernel, their ramdisk and their system.
func (s *site) startAgents(ctx context.Context) error {
	boot, err := launch.Address("127.0.0.1")
	if err != nil {
		return err
	}
	cfg := agents.Defaults()
	cfg.BootURL, cfg.Speed = "http://"+boot, s.Hurry
	farm, err := agents.New(cfg, s.machines)
	if err != nil {
		return err
	}
	go func() { _ = farm.Run(ctx) }()

	port, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	disk := diskimage.Sample(bytes.Repeat([]byte("a system "), 7000))
	images := &http.Server{ReadHeaderTimeout: answerTime, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "", time.Unix(1, 0), bytes.NewReader(disk))
	})}
	context.AfterFunc(ctx, func() { _ = images.Close() })
	go func() { _ = images.Serve(port) }()

	s.image = "http://" + port.Addr().String() + "/disk.raw"
	s.bootFlags = []string{"--boot-listen", boot, "--deploy-kernel", s.image, "--deploy-ramdisk", s.image}
	return nil
}
