// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

const raidOptions = "create_root_volume create_nonroot_volumes delete_existing"

// controller is a storage subsystem that can build RAID volumes.
type controller struct {
	storage
	raidTypes []string
	volumes   []object
}

func (m *machine) controllers() (all []controller, _ error) {
	found, err := m.storage()
	for _, s := range found {
		c, capable := controller{storage: s}, s.Link("Volumes") != ""
		if chips := s.Objects("StorageControllers"); chips != nil && chips[0].Has("SupportedRAIDTypes") {
			c.raidTypes = chips[0].Texts("SupportedRAIDTypes")
			capable = capable && c.raidTypes != nil
		}
		if !capable {
			continue
		}
		if c.volumes, err = m.members(s.Link("Volumes")); err != nil {
			return nil, err
		}
		c.volumes = slices.DeleteFunc(c.volumes, func(v object) bool { return !strings.HasPrefix(v.Text("RAIDType"), "RAID") })
		all = append(all, c)
	}
	return all, err
}

func capacity(o object) int64 { n, _ := o.Number("CapacityBytes"); return int64(min(max(n, 0), 1<<60)) }

// disks returns the drives for the planner; with keep, those of existing volumes are taken.
func (c controller) disks(keep bool) (disks []physicalDisk) {
	for _, d := range c.drives {
		disks = append(disks, physicalDisk{
			controller: c.Text("Id"), id: d.Text("Id"), raidTypes: c.raidTypes, size: capacity(d), free: capacity(d),
			media: strings.ToLower(d.Text("MediaType")), protocol: strings.ToLower(d.Text("Protocol")),
			exclusive: keep && slices.ContainsFunc(c.volumes, func(v object) bool { return slices.Contains(v.Links("Links", "Drives"), d.Link()) }),
		})
	}
	return disks
}

func deletions(all []controller) (steps []node.StepSpec) {
	for _, c := range all {
		for _, v := range slices.Backward(c.volumes) { // some controllers delete only the last volume of an array
			steps = append(steps, spec("raid.delete_volume", object{"controller": c.Text("Id"), "id": v.Text("Id")}))
		}
	}
	return steps
}

func (m *machine) deleteRAID(object) (*node.Learned, error) {
	all, err := m.controllers()
	return m.raidChanges(deletions(all), m.dellAfterDelete(all)), err
}

// createRAID ignores delete_existing, as Ironic does.
func (m *machine) createRAID(args object) (*node.Learned, error) {
	return m.applyRAID(node.With(node.Without(args, "delete_existing"), "raid_config", m.node.TargetRaidConfig))
}

// applyRAID plans everything before the first volume is deleted, and changes nothing itself.
func (m *machine) applyRAID(args object) (*node.Learned, error) {
	options := map[string]bool{"create_root_volume": true, "create_nonroot_volumes": true, "delete_existing": false}
	for name := range options {
		if value, ok := boolean(args[name]); ok {
			options[name] = value
		} else if args[name] != nil {
			return nil, m.badArgument("%s is %.40q: wanted true or false", name, text(args[name]))
		}
	}
	entries := slices.DeleteFunc(args.Objects("raid_config", "logical_disks"), func(o object) bool {
		return o.Bool("is_root_volume") && !options["create_root_volume"] || !o.Bool("is_root_volume") && !options["create_nonroot_volumes"]
	})
	all, err := m.controllers()
	if err != nil {
		return nil, err
	}
	var disks []physicalDisk
	for _, c := range all {
		disks = append(disks, c.disks(!options["delete_existing"])...)
	}
	plan, err := planRAID(entries, disks)
	if err != nil {
		return nil, m.badArgument("Invalid RAID configuration for node %s: %s", m.node.UUID, resource.Clip(err.Error()))
	}
	var deletes, steps []node.StepSpec
	var planned []any
	if options["delete_existing"] {
		deletes = append(deletions(all), m.dellAfterDelete(all)...)
	}
	for _, d := range plan {
		var drives []any
		for _, id := range d.drives {
			drives = append(drives, id)
		}
		planned = append(planned, drives...)
		steps = append(steps, spec("raid.create_volume", object{
			"controller": d.controller, "physical_disks": drives, "raid_level": d.Value("raid_level"), "size_gb": d.Value("size_gb"), "volume_name": d.Text("volume_name"),
		}))
	}
	return m.raidChanges(deletes, m.dellBeforeCreate(all, planned), steps), nil
}

// controller finds a controller, and when it applies changes: "Immediate", "OnReset", or "" if it does not say.
func (m *machine) controller(id string) (c controller, applyTime string, _ error) {
	all, err := m.controllers()
	i := slices.IndexFunc(all, func(c controller) bool { return c.Text("Id") == id })
	if i < 0 {
		return c, "", cmp.Or(err, m.invalid("The BMC has no RAID controller %.100q.", id))
	}
	volumes, err := m.get(all[i].Link("Volumes"))
	switch times := volumes.Texts("@Redfish.OperationApplyTimeSupport", "SupportedValues"); {
	case slices.Contains(times, "Immediate"):
		return all[i], "Immediate", nil
	case slices.Contains(times, "OnReset"):
		return all[i], "OnReset", mayReboot(m.node)
	default:
		return all[i], "", err
	}
}

// changeVolume sends a change. Its task needs a machine that is on, because the controller has no power otherwise.
func (m *machine) changeVolume(r engine.Request, applyTime string) (*node.Learned, error) {
	answer, err := m.send(r)
	if err != nil || taskOf(answer) == "" {
		return nil, err
	}
	wait := spec("raid.await_task", object{"task": taskOf(answer)})
	if state, _ := m.powerState(); applyTime == "OnReset" || state == node.PowerOff {
		return then(node.RebootStep, wait), nil
	}
	return then(wait), nil
}

func (m *machine) createVolume(args object) (*node.Learned, error) {
	d, err := parseLogicalDisk(args)
	if err != nil {
		return nil, m.badArgument("%v", err)
	}
	c, applyTime, err := m.controller(d.controller)
	if err != nil {
		return nil, err
	}
	var drives []object
	for _, drive := range c.drives {
		if slices.Contains(d.drives, drive.Text("Id")) {
			drives = append(drives, object{"@odata.id": drive.Link()})
		}
	}
	if drives == nil || len(drives) != len(d.drives) {
		return nil, m.invalid("Controller %s has only %d of the drives %v.", d.controller, len(drives), d.drives)
	}
	body := object{"RAIDType": d.level.raidType, "Links": object{"Drives": drives}}
	if d.size > 0 {
		body["CapacityBytes"] = d.size
	}
	if name := d.Text("volume_name"); name != "" {
		body["Name"] = name
	}
	if applyTime != "" {
		body["@Redfish.OperationApplyTime"] = applyTime
	}
	return m.changeVolume(engine.Request{Method: http.MethodPost, Path: c.Link("Volumes"), Body: body}, applyTime)
}

func (m *machine) deleteVolume(args object) (*node.Learned, error) {
	c, applyTime, err := m.controller(args.Text("controller"))
	i := slices.IndexFunc(c.volumes, func(v object) bool { return v.Text("Id") == args.Text("id") })
	if err != nil || i < 0 {
		return nil, err
	}
	return m.changeVolume(engine.Request{Method: http.MethodDelete, Path: c.volumes[i].Link()}, applyTime)
}

func (m *machine) cacheRAID(object) (*node.Learned, error) {
	all, err := m.controllers()
	disks := []any{}
	for _, c := range all {
		for _, v := range c.volumes {
			level := v.Text("RAIDType")
			for name, l := range raidLevels {
				if l.raidType == level {
					level = name
				}
			}
			disks = append(disks, map[string]any{
				"id": v.Text("Id"), "name": v.Text("Name"), "controller": c.Text("Id"), "size_gb": float64(capacity(v) / gibibyte), "raid_level": level,
			})
		}
	}
	return &node.Learned{RaidConfig: map[string]any{"logical_disks": disks, "last_updated": time.Now().UTC().Format("2006-01-02 15:04:05.000000")}}, err
}
