// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bmccheck

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish"
	"ferrite/internal/text/prose"
	"ferrite/node"
)

func (s *session) redfishFeatures(client *redfish.Client) []feature {
	update := func(component string) feature {
		return feature{component + " update", func(ctx context.Context) (Finding, error) {
			r, err := client.UpdateRequest(ctx, s.node, component, "http://images.example/"+component+".bin")
			detail := updateWays[r.Way]
			if r.ShutDownFirst {
				detail += ", after a shutdown of the machine"
			}
			return Finding{Result: NotTried, Detail: detail, Request: &Request{http.MethodPost, r.Path, r.Parameters}}, err
		}}
	}
	return []feature{
		{"power state", s.powerState},
		{"power control", offers(s.node, client.PowerActions)},
		{"identity", s.identity},
		{"boot device", s.bootDevice},
		{"boot control", offers(s.node, client.BootTargets)},
		{"virtual media", s.virtualMedia},
		{"console", offers(s.node, client.Consoles)},
		{"ssh console", offers(s.node, client.SSHConsole)},
		{"sensors", s.sensors},
		{"health", s.health},
		{"event log", s.eventLog},
		{"inventory", s.inventory},
		{"firmware", s.firmware},
		update("bios"),
		update("bmc"),
	}
}

var updateWays = map[node.UpdateWays]string{
	node.SimpleUpdate:  "the BMC would fetch the image",
	node.MultipartPush: "the image would be uploaded in a form",
	node.HTTPPush:      "the image would be uploaded alone",
}

func offers[S ~string](n *node.Node, list func(context.Context, *node.Node) ([]S, error)) func(context.Context) (Finding, error) {
	return func(ctx context.Context) (Finding, error) {
		what, err := list(ctx, n)
		return offered(what), err
	}
}

func (s *session) virtualMedia(ctx context.Context) (Finding, error) {
	slots, err := s.Media.MediaSlots(ctx, s.node)
	var types []string
	for _, slot := range slots {
		types = append(types, slot.Types...)
	}
	if len(slots) > 0 && len(types) == 0 {
		types = []string{"drives that show no media types"}
	}
	slices.Sort(types)
	return offered(slices.Compact(types)), err
}

func (s *session) inventory(ctx context.Context) (Finding, error) {
	result, err := s.Steps.RunStep(ctx, bmc.StepCall{Node: s.node, Step: node.StepSpec{Interface: "inspect", Step: "inspect_hardware"}})
	if err != nil {
		return Finding{}, err
	}
	x := result.Learned.Inspection
	disks, _ := x.Inventory["disks"].([]any)
	memory, _ := x.Properties["memory_mb"].(float64)
	detail := fmt.Sprintf("%v, %.0f MiB, %s, %s", x.Properties["cpu_arch"], memory, prose.Count(len(disks), "disk"), prose.Count(len(x.NICs), "network port"))
	return Finding{Result: Works, Detail: detail, Problems: x.Missing}, nil
}

func (s *session) firmware(ctx context.Context) (Finding, error) {
	versions, err := s.Firmware.FirmwareComponents(ctx, s.node)
	if err != nil {
		return Finding{}, err
	}
	list, err := s.Inventory.FirmwareInventory(ctx, s.node)
	if err != nil {
		return Finding{}, err
	}
	if len(versions)+len(list.Components) == 0 && list.Missing == "" {
		return Finding{Result: Absent}, nil
	}
	var details []string
	for _, c := range versions {
		if !node.IsNIC(c.Component) {
			details = append(details, c.Component+" "+c.Version)
		}
	}
	details = append(details, prose.Count(len(list.Components), "component")+" in the BMC's list")
	return Finding{Result: Works, Detail: strings.Join(details, ", "), Problems: present(list.Missing)}, nil
}
