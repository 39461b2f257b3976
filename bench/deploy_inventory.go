// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bench

import (
	"context"
	"fmt"

	"ferrite/bench/internal/machines"
	"ferrite/client"
	"ferrite/internal/sim/agents"
	"ferrite/node"
	"ferrite/node/rootdevice"
)

const inventoryNote = "Each machine has 18 disks, and an inventory of about 88 KB from an inspection by its agent."

// realDrives returns the disks of a real server, for a simulated one.
func realDrives(machine int) (drives []agents.Drive) {
	inventory, _ := machines.Inventory(machine)
	disks, _ := inventory["disks"].([]any)
	for _, disk := range rootdevice.AgentDisks(disks) {
		drives = append(drives, agents.Drive{
			Name: rootdevice.Name(disk), Size: rootdevice.Size(disk), Transport: "sas",
			Model: node.Text(disk["model"]), Serial: node.Text(disk["serial"]), WWN: node.Text(disk["wwn"]),
		})
	}
	return drives
}

// realCollected returns what the collectors of a real server add to its inspection.
func realCollected(machine int) map[string]any {
	_, all := machines.Inventory(machine)
	collected := map[string]any{}
	for _, name := range []string{"pci_devices", "numa_topology", "dmi", "extra"} {
		collected[name] = all[name]
	}
	return collected
}

// inspectedAtOnce keeps the preparation of a large fleet from overloading its conductors.
const inspectedAtOnce = 200

// inspect gives all nodes their inventories. It begins and ends with available nodes.
func (s *installation) inspect() error {
	s.cfg.say("inspecting %d machines", s.cfg.BMCs)
	for first := 0; first < s.cfg.BMCs; first += inspectedAtOnce {
		count := min(inspectedAtOnce, s.cfg.BMCs-first)
		for _, phase := range []func(int) error{s.beginInspection, s.endInspection} {
			err := inParallel(askers, count, func(i int) error { return phase(first + i) })
			if err != nil {
				return fmt.Errorf("inspecting: %w", err)
			}
		}
		s.cfg.step(first+count, s.cfg.BMCs)
	}
	return nil
}

func (s *installation) beginInspection(i int) error {
	if err := s.turn(i, "manage", node.Manageable); err != nil {
		return err
	}
	byAgent := client.Op{Op: "add", Path: "/inspect_interface", Value: "agent"}
	if _, err := s.api.Patch(s.ctx, ident(i), byAgent); err != nil {
		return err
	}
	return s.api.SetProvision(s.ctx, ident(i), "inspect")
}

func (s *installation) endInspection(i int) error {
	ctx, cancel := context.WithTimeout(s.ctx, longest)
	defer cancel()
	if _, err := s.api.WaitProvision(ctx, ident(i), node.Manageable); err != nil {
		return err
	}
	return s.turn(i, "provide", node.Available)
}
