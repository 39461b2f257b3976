// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"cmp"
	"fmt"
	"maps"
	"strings"

	"ferrite/bmc"
	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/survey"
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
		name, component := fmt.Sprintf("settings[%d]", i), resource.Text(s["component"])
		image, err := m.parseImage(name, s)
		err = cmp.Or(m.sender().checkComponent(name, component), err)
		if err == nil {
			image, err = m.sender().prepare(name, image, strings.TrimSpace(component))
		}
		if err != nil {
			return nil, err
		}
		images = append(images, image)
	}
	return images, nil
}

// updateFirmware has the images fetched first. If none needs that, it starts the first update itself.
func (m *machine) updateFirmware(args object) (*node.Learned, error) {
	list, _ := args["settings"].([]any)
	images, err := m.checkUpdates(list)
	if err != nil {
		return nil, err
	}
	entries, running := make([]update.Entry, len(images)), map[string]string{}
	for i, setting := range args.Objects("settings") {
		wait, _ := waitTime(images[i].wait)
		e := update.Entry{
			Component: strings.TrimSpace(setting.Text("component")), Wanted: strings.TrimSpace(setting.Text(argVersion)),
			Accepted: setting.Texts(argAccepted), Pauses: wait > 0, WhileOff: m.sendsWhileOff(images[i]), Request: images[i].request,
		}
		entries[i] = e
		if e.Wanted != "" {
			if running[e.Component], err = m.version(e.Component); err != nil {
				return nil, err
			}
		}
	}
	if namesVersions := len(running) > 0; namesVersions {
		if err := checkModel(m.node, survey.Nameplate(m.forSurvey(), inventoryTime)); err != nil {
			return nil, err
		}
	}
	var flashes []node.StepSpec
	var needed []firmwareImage
	mayReboot := spec("firmware.update", args).Restarts()
	planned, carried := update.Order(entries, func(component string) string { return running[component] })
	for _, p := range planned {
		e, flash := entries[p.Index], m.flashArgs(images[p.Index])
		maps.Copy(flash, object{"component": e.Component, argVersion: e.Wanted, argMore: p.More, argMayReboot: mayReboot})
		flashes, needed = append(flashes, spec("firmware.flash_image", flash)), append(needed, images[p.Index])
	}
	flashes = append(flashes, checkSteps(carried)...)
	if flashes == nil {
		return m.cacheFirmware(nil)
	}
	if fetches := fetchSteps("firmware", needed); fetches != nil {
		return then(append(fetches, flashes...)...), nil
	}
	l, err := m.flash("firmware", flashes[0].Args)
	if err == nil {
		l.Then = append(l.Then, flashes[1:]...)
	}
	return l, err
}

// flashStep returns the step of an interface that starts one update.
func flashStep(kind string) func(*machine, object) (*node.Learned, error) {
	return func(m *machine, args object) (*node.Learned, error) { return m.flash(kind, args) }
}

// flash sends an update. It returns the versions before it, its task, and the follow-ups that see the task to the end.
// The machine is never rebooted while the task runs, because the BMC may be writing the flash.
func (m *machine) flash(kind string, args object) (*node.Learned, error) {
	image, err := m.parseImage("the step", node.Without(args, argMore, argMayReboot, argOff))
	if err != nil {
		return nil, err
	}
	before, err := m.firmware()
	if err != nil {
		return nil, err
	}
	record, _ := m.node.BMCTask()
	t := node.BMCTask{
		Step: cmp.Or(record.Step, kind+".flash_image"), Earlier: record.Earlier,
		Component: args.Text("component"), Wanted: args.Text(argVersion), MayReboot: args.Bool(argMayReboot),
	}
	if t.Before, err = m.version(t.Component); err != nil {
		return nil, err
	}
	wasShutDown := args.Bool(argOff)
	switch {
	case update.Runs(t.Before, t.Wanted) && !wasShutDown: // an earlier image, or an earlier try, has brought it
		return m.withoutImage(t), nil
	case image.asksShutdown() && !wasShutDown:
		return then(node.ShutdownStep, spec(kind+".flash_image", node.With(args, argOff, true))), nil
	case wasShutDown && m.system.Text("PowerState") != "Off":
		return nil, m.badArgument("No firmware was sent to node %s: its machine was shut down for that, and runs again. Find out what has started it.", m.node.UUID)
	}
	var note string
	s := m.sender()
	s.note = func(text string) { note = text }
	answer, err := s.send(image, t.Component)
	if refused := resource.Status(err) != 0 && !engine.Describe(err).Unknown; refused && len(t.Earlier) > 0 { // it may take one image for each boot
		l := m.withoutImage(t)
		l.Then = append(l.Then, spec(kind+".flash_image", args))
		return l, nil
	}
	if err != nil {
		return nil, err
	}
	t.Path = m.work().Track(answer)
	if t.Path == "" { // nobody can tell when a reboot is safe
		return nil, fmt.Errorf("the BMC has accepted the firmware but names no task to follow: %w", bmc.ErrLost)
	}
	about := object{"firmware": node.MaskURLs(image.url), "wait": image.wait}
	if image.source == sourceLocal {
		about["url"], about["checksum"] = image.url, image.checksum
	}
	l := keep(t)
	l.Firmware, l.Then = before, m.firstSteps(t, about, args)
	l.Note, l.Internal = note, noteBMCUpdate(t.Component)
	return l, nil
}

// awaitVersion checks the result of an update, and then turns to the one that was deferred for it.
func (m *machine) awaitVersion(args object) (*node.Learned, error) {
	if wait, _ := waitTime(args["wait"]); m.waited.Seconds() < float64(wait) {
		return nil, pendingError("the pause that the request asks for is still pending")
	}
	t, _ := m.node.BMCTask()
	t.Step, t.Component, t.Before = cmp.Or(t.Step, "firmware.await_version"), args.Text("component"), args.Text("before")
	d, err := m.work().Follow(update.State{Phase: update.Verifying, Task: &t, Waited: m.waited})
	if err == nil {
		err = outcome(m.node, d, "Firmware update failed for node "+m.node.UUID+": ")
	}
	l := keep(t)
	l.Then = m.afterReset(d, t, "await_version", args)
	if err != nil || l.Then != nil {
		return l, err
	}
	all, err := m.firmware()
	if err != nil {
		return nil, err
	}
	l = countAnswer(all, args)
	if previous, deferred := t.Previous(); deferred {
		l.Task, l.Then = &previous, untilVerified(previous, nil)
	}
	return l, nil
}
