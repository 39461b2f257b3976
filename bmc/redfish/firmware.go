// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// activationTime is how long a new version may take to show. After it, the image is taken for the version that was installed already.
const activationTime = 5 * time.Minute

// FirmwareComponents reads the versions of BIOS, BMC and network adapters.
func (d driver) FirmwareComponents(ctx context.Context, n *node.Node) ([]node.FirmwareComponent, error) {
	return query(ctx, d, n, "get firmware", (*machine).firmware)
}

func (m *machine) adapters() ([]object, error) {
	chassis, err := m.chassis()
	if err != nil {
		return nil, err
	}
	return m.members(chassis.Link("NetworkAdapters"))
}

func (m *machine) firmware() (all []node.FirmwareComponent, _ error) {
	manager, err := m.optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	add := func(name, version string, o object) {
		if clip := resource.Clip; version != "" {
			all = append(all, node.FirmwareComponent{
				Component: clip(name), Version: clip(version), Vendor: clip(o.Text("Manufacturer")), Model: clip(o.Text("Model")), SerialNumber: clip(o.Text("SerialNumber")),
			})
		}
	}
	add("bios", m.system.Text("BiosVersion"), nil)
	add("bmc", manager.Text("FirmwareVersion"), manager)
	adapters, _ := m.adapters() // many BMCs fail here while the machine is off
	for _, a := range adapters[:min(len(adapters), 64)] {
		if controllers := a.Objects("Controllers"); controllers != nil {
			add(adapterName(a), controllers[0].Text("FirmwarePackageVersion"), a)
		}
	}
	return all, nil
}

func versionOf(all []node.FirmwareComponent, component string) string {
	if i := slices.IndexFunc(all, func(c node.FirmwareComponent) bool { return c.Component == component }); i >= 0 {
		return all[i].Version
	}
	return ""
}

func (m *machine) checkUpdates(list []any) error {
	if len(list) == 0 {
		return m.badArgument("firmware.update wants the argument settings, a list of objects with component and url")
	}
	for i, item := range list {
		s, _ := item.(map[string]any)
		_, validWait := waitTime(s["wait"])
		switch component := text(s["component"]); {
		case component != "bios" && component != "bmc" && !strings.HasPrefix(component, "nic:"):
			return m.badArgument("settings[%d] has the component %.100q: wanted bios, bmc or nic:ID", i, component)
		case !isURL(text(s["url"])):
			return m.badArgument("settings[%d] needs a url that the BMC can fetch, like http://host/image.bin", i)
		case !validWait:
			return m.badArgument("settings[%d] has wait %.100q: wanted 0 to 3600 seconds", i, text(s["wait"]))
		case component != "bmc" && m.node.DisablePowerOff:
			return mayReboot(m.node)
		case strings.HasPrefix(component, "nic:"):
			if err := m.checkAdapter(i, component); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkAdapter refuses an unknown adapter. Any ID passes if the BMC lists none, as many do while the machine is off.
func (m *machine) checkAdapter(index int, component string) error {
	adapters, _ := m.adapters()
	var known []string
	for _, a := range adapters {
		known = append(known, adapterName(a))
	}
	if len(known) == 0 || slices.Contains(known, component) {
		return nil
	}
	return m.badArgument("settings[%d] has the component %.100q, which the BMC does not list: wanted one of %s", index, component, resource.Clip(strings.Join(known, ", ")))
}

func adapterName(a object) string { return "nic:" + cmp.Or(a.Text("SerialNumber"), a.Text("Id")) }

// updateFirmware starts the first update of the list. The machine is never rebooted while the task runs, because the BMC may be writing
// the flash.
func (m *machine) updateFirmware(args object) (*node.Learned, error) {
	list, _ := args["settings"].([]any)
	if err := m.checkUpdates(list); err != nil {
		return nil, err
	}
	first := args.Objects("settings")[0]
	before, err := m.firmware()
	if err != nil {
		return nil, err
	}
	task, err := m.simpleUpdate(first.Text("url"))
	if err != nil {
		return nil, err
	}
	component, l := first.Text("component"), &node.Learned{Firmware: before}
	l.Then = append(m.awaitFlash("firmware", task, first.Text("url"), component != "bmc"),
		spec("firmware.await_version", object{"component": component, "before": versionOf(before, component), "wait": text(first["wait"])}))
	if len(list) > 1 {
		l.Then = append(l.Then, spec("firmware.update", object{"settings": list[1:]}))
	}
	return l, nil
}

func (m *machine) simpleUpdate(url string) (task string, _ error) {
	service, err := m.service("UpdateService")
	target := service.Action("UpdateService.SimpleUpdate")
	if target == "" {
		return "", cmp.Or(err, m.unsupported("UpdateService.SimpleUpdate"))
	}
	systems, err := m.service("Systems")
	if err != nil {
		return "", err
	}
	scheme, _, _ := strings.Cut(url, ":")
	body := object{"ImageURI": url, "TransferProtocol": strings.ToUpper(scheme)}
	if len(systems.Links("Members")) > 1 {
		body["Targets"] = []string{m.system.Link()}
	}
	r, err := m.post(target, body)
	if err == nil && taskOf(r) == "" { // without a task nobody can tell when a reboot is safe
		err = fmt.Errorf("the BMC has accepted the firmware but names no task to follow: %w", bmc.ErrLost)
	}
	return taskOf(r), err
}

func (m *machine) awaitVersion(args object) (*node.Learned, error) {
	all, err := m.firmware()
	if err != nil {
		return nil, err
	}
	wait, _ := strconv.Atoi(args.Text("wait")) // none = 0
	now := versionOf(all, args.Text("component"))
	if waited(m.node).Seconds() < float64(wait) || (now == "" || now == args.Text("before")) && m.within(activationTime) {
		return nil, errPending
	}
	for i := range all {
		all[i].Flashed = all[i].Component == args.Text("component")
	}
	return &node.Learned{Firmware: all}, nil
}
