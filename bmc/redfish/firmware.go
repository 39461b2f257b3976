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
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

// activationTime is how long a new version may take to show.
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
	return m.Members(chassis.Link("NetworkAdapters"))
}

func (m *machine) firmware() (all []node.FirmwareComponent, _ error) {
	manager, err := m.Optional(m.managerPaths()...)
	if err != nil {
		return nil, err
	}
	add := func(name, version string, o object) {
		if clip := func(s string) string { return strings.TrimSpace(resource.Clip(s)) }; clip(version) != "" {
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

// versionOf returns a component's version. For an update that names no component, it returns those of BIOS and BMC.
func versionOf(all []node.FirmwareComponent, component string) string {
	if component == "" {
		if bios, manager := versionOf(all, "bios"), versionOf(all, "bmc"); bios != "" && manager != "" {
			return bios + ", " + manager
		}
		return ""
	}
	if i := slices.IndexFunc(all, func(c node.FirmwareComponent) bool { return c.Component == strings.TrimSpace(component) }); i >= 0 {
		return all[i].Version
	}
	return ""
}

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

// adapterName returns an adapter's name as a component. Some BMCs pad serial numbers with spaces.
func adapterName(a object) string {
	return "nic:" + cmp.Or(strings.TrimSpace(a.Text("SerialNumber")), strings.TrimSpace(a.Text("Id")))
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
	l.Then = append(l.Then, spec("firmware.await_version", object{"component": component, "before": versionOf(l.Firmware, component), "wait": resource.Text(args["wait"])}))
	return l, nil
}

func (m *machine) simpleUpdate(image firmwareImage, component string) (task string, _ error) {
	url, err := m.imageURI(image)
	if err != nil {
		return "", err
	}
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
	if len(systems.Links("Members")) > 1 && component != "bmc" && m.takesTargets(service) { // a BMC is no part of a system
		body["Targets"] = []string{m.system.Link()}
	}
	r, err := m.post(target, body)
	if err == nil && tasks.Path(r) == "" { // without a task nobody can tell when a reboot is safe
		err = fmt.Errorf("the BMC has accepted the firmware but names no task to follow: %w", bmc.ErrLost)
	}
	return tasks.Path(r), err
}

// takesTargets reports whether SimpleUpdate has the parameter Targets, as far as the BMC says.
func (m *machine) takesTargets(service object) bool {
	info, _ := m.Optional(resource.Path(service.Text("Actions", "#UpdateService.SimpleUpdate", "@Redfish.ActionInfo"))) // without it, the BMC decides
	parameters := info.Objects("Parameters")
	return parameters == nil || slices.ContainsFunc(parameters, func(p object) bool { return p.Text("Name") == "Targets" })
}

// awaitVersion checks the result of an update: the version has changed, or the BMC has said that the image has the same one.
func (m *machine) awaitVersion(args object) (*node.Learned, error) {
	all, err := m.firmware()
	if err != nil {
		return nil, err
	}
	t, _ := m.node.BMCTask()
	wait, _ := strconv.Atoi(args.Text("wait")) // none = 0
	component, before := args.Text("component"), args.Text("before")
	now := versionOf(all, component)
	unchanged := (now == "" || now == before) && !t.Same
	if waited(m.node).Seconds() < float64(wait) || unchanged && m.within(activationTime) {
		return nil, errPending
	}
	if other, found, _ := m.openWork(aboutUpdate); found && other.Progress == tasks.Running { // the task has ended, so lists that fail hold nothing up
		return nil, fmt.Errorf("the update is %w: %s", errPending, other.State)
	}
	if unchanged && before != "" { // a BMC that shows no version leaves only its task to go by
		return nil, refusal(m.node, node.Internal, "Firmware update failed for node %s: %s had version %q, and has %q %s after the update's task%s. "+
			"The image has the same version, does not suit the component, or must be activated on the BMC.", m.node.UUID, component, before, now, activationTime, quoteWords(&t))
	}
	return countAnswer(all, args), nil
}
