// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/internal/update"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

func (m *machine) checkUpdates(list []any) (images []firmwareImage, _ error) {
	if len(list) == 0 {
		return nil, m.badArgument("firmware.update wants the argument settings, a list of objects with component and url")
	}
	for i, item := range list {
		s, _ := item.(map[string]any)
		image, err := m.parseImage(fmt.Sprintf("settings[%d]", i), s)
		if err := cmp.Or(m.checkComponent(i, resource.Text(s["component"])), err); err != nil {
			return nil, err
		}
		images = append(images, image)
	}
	return images, nil
}

func (m *machine) checkComponent(index int, component string) error {
	switch {
	case component == "bmc", component == "bios":
		return nil
	case strings.HasPrefix(component, "nic:"):
		return m.checkAdapter(index, component)
	default:
		return m.badArgument("settings[%d] has the component %.100q: wanted bios, bmc or nic:ID", index, component)
	}
}

// checkAdapter refuses an unknown adapter. Any ID passes if the BMC lists none, as many do while the machine is off.
func (m *machine) checkAdapter(index int, component string) error {
	adapters, _ := m.adapters()
	var known []string
	for _, a := range adapters {
		known = append(known, adapterName(a))
	}
	if len(known) == 0 || slices.Contains(known, strings.TrimSpace(component)) {
		return nil
	}
	return m.badArgument("settings[%d] has the component %.100q, which the BMC does not list: wanted one of %s", index, component, resource.Clip(strings.Join(known, ", ")))
}

// updateFirmware has the images fetched first. If none needs that, it starts the first update itself.
func (m *machine) updateFirmware(args object) (*node.Learned, error) {
	list, _ := args["settings"].([]any)
	images, err := m.checkUpdates(list)
	if err != nil {
		return nil, err
	}
	var flashes []node.StepSpec
	for i, setting := range args.Objects("settings") {
		flash := spec("firmware.flash_image", images[i].args())
		flash.Args["component"] = strings.TrimSpace(setting.Text("component"))
		flashes = append(flashes, flash)
	}
	if fetches := fetchSteps("firmware", images); fetches != nil {
		return then(append(fetches, flashes...)...), nil
	}
	l, err := m.flashComponent(flashes[0].Args)
	if err == nil {
		l.Then = append(l.Then, flashes[1:]...)
	}
	return l, err
}

// flashComponent starts one update. The machine is never rebooted while the task runs, because the BMC may be writing the flash.
func (m *machine) flashComponent(args object) (*node.Learned, error) {
	component := args.Text("component")
	l, err := m.flash("firmware", component, args)
	if err != nil {
		return nil, err
	}
	l.Then = append(l.Then, spec("firmware.await_version", object{"component": component, "before": resource.Object(l.Internal).Text(node.BMCTaskKey, "version_before"), "wait": resource.Text(args["wait"])}))
	return l, nil
}

// flash sends an update. It returns the versions before it, its task, and the follow-ups that see the task to the end.
func (m *machine) flash(kind, component string, args object) (*node.Learned, error) {
	reboot := component != "bmc"
	image, err := m.parseImage("the step", args)
	if err != nil {
		return nil, err
	}
	before, err := m.firmware()
	if err != nil {
		return nil, err
	}
	version, err := m.version(component)
	if err != nil {
		return nil, err
	}
	answer, err := m.sender().send(image, component)
	if err != nil {
		return nil, err
	}
	task := tasks.Path(answer)
	if task == "" { // without a task nobody can tell when a reboot is safe
		return nil, fmt.Errorf("the BMC has accepted the firmware but names no task to follow: %w", bmc.ErrLost)
	}
	var steps []node.StepSpec
	shown := node.MaskURLs(image.url)
	if reboot {
		steps = append(steps, spec(kind+".await_task", object{"task": task, "firmware": shown, "staged": true}), node.RebootStep)
	}
	last := object{"task": task, "firmware": shown}
	if image.source == sourceLocal { // keeps the image served until the task has ended
		last["url"], last["checksum"] = image.url, image.checksum
	}
	steps = append(steps, spec(kind+".await_task", last))
	if m.quiet > 0 {
		steps[0].Args["quiet"] = strconv.Itoa(m.quiet)
	}
	t, _ := m.node.BMCTask()
	l := keep(node.BMCTask{Step: cmp.Or(t.Step, kind+".flash_image"), Path: task, Component: component, Before: version})
	l.Firmware, l.Then = before, steps
	return l, nil
}

// awaitVersion checks the result of an update.
func (m *machine) awaitVersion(args object) (*node.Learned, error) {
	if wait, _ := waitTime(args["wait"]); waited(m.node).Seconds() < float64(wait) {
		return nil, errPending
	}
	t, _ := m.node.BMCTask()
	t.Component, t.Before = args.Text("component"), args.Text("before")
	d, err := m.work().Follow(update.State{Phase: update.Verifying, Task: &t, Waited: m.waited})
	if err == nil {
		err = outcome(m.node, d, "Firmware update failed for node "+m.node.UUID+": ")
	}
	if err != nil {
		return nil, err
	}
	all, err := m.firmware()
	if err != nil {
		return nil, err
	}
	return countAnswer(all, args), nil
}
