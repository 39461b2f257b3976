// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// StepImage downloads and verifies the instance's image on the conductor. The deploy driver runs it.
const StepImage = "fetch the image"

// WaitFile is the wait for a step that PreparesFile. It has no deadline, because the download fails by itself when it stalls.
const WaitFile Wait = "the conductor to fetch a file"

// longestLockedWait bounds the wait for a file in a state that cannot pause. The node stays reserved, and nobody can abort the wait.
const longestLockedWait = 30 * time.Minute

// awaitsFileLocked polls for a pending file within the open operation, if the node's state has no wait state: a ramdisk instance needs its
// ISO image also after a rescue or an aborted service. It reports whether the wait goes on, and turns m into a failure at the deadline.
func (s *step) awaitsFileLocked(i *Intent, m *Done) bool {
	p, _ := i.part()
	if _, pauses := Next(s.n.ProvisionState, "wait"); pauses || m.Task == "" || m.Err != "" || p.step == nil || !p.step.PreparesFile() {
		return false
	}
	if s.env.Now.Sub(i.Since) >= longestLockedWait {
		m.Task, m.Err = "", fmt.Sprintf("the file is not ready after %s", longestLockedWait)
		return false
	}
	e := s.nextStep(i)
	e.Kind = FollowStep
	s.next(e)
	return true
}

// PreparesFile reports whether the step only fills the conductor's cache.
func (st StepSpec) PreparesFile() bool { return st.is("", StepImage) || st.is("boot", StepMakeISO) }

// WritesImage reports whether the step writes the instance's image to the disk.
func (st StepSpec) WritesImage() bool { return st.Interface == "deploy" && st.Step == "write_image" }

// imageFirst puts StepImage before all other steps, so that a bad image fails a deployment while the machine is untouched.
func (s *step) imageFirst(steps []StepSpec) []StepSpec {
	if !s.env.Facts.CachesImage || !slices.ContainsFunc(steps, StepSpec.WritesImage) {
		return steps
	}
	steps = s.imageAgain(steps, func(st StepSpec) bool { return st.Step == StepPlan })
	return slices.Insert(steps, 0, StepSpec{Step: StepImage})
}

// imageAgain repeats StepImage for a checked or resolved image before a step: after the agent's boot, and after steps that precede the writing. A
// conductor that has taken the flow over meanwhile then waits for Glance with the node paused. Version da067ff fails there, before it
// gives the agent a source that it cannot use.
func (s *step) imageAgain(steps []StepSpec, before func(StepSpec) bool) []StepSpec {
	at := slices.IndexFunc(steps, before)
	if _, checked := s.n.CheckedImage(); !checked && s.n.ResolvedImage() == nil || at <= 0 || steps[at-1].Step == StepPlan {
		return steps
	}
	return slices.Insert(steps, at, StepSpec{Step: StepImage})
}

// ImageSource is the key of instance_info that names the disk image.
const ImageSource = "image_source"

// The keys that may name an image in Glance, in instance_info and in driver_info.
var (
	InstanceImageKeys = []string{ImageSource, "kernel", "ramdisk", "boot_iso"}
	AgentImageKeys    = []string{"deploy_kernel", "deploy_ramdisk", "deploy_iso", "rescue_kernel", "rescue_ramdisk", "rescue_iso", "bootloader"}
)

var imageID = regexp.MustCompile(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// GlanceID returns the ID of the image that a UUID or glance://UUID names; "" = the value is neither.
func GlanceID(value string) string {
	if value = strings.TrimPrefix(value, "glance://"); len(value) != 36 || !imageID.MatchString(value) {
		return ""
	}
	return strings.ToLower(value)
}

// Image is what Glance has said about an image that the sender of a provision request may use.
type Image struct {
	ID, DiskFormat string
	Size           int64
	Sum            string // the checksum that verifies its data; "" = it has none
	Partition      bool

	// These are only shown in instance_info.
	MD5, HashAlgo, HashValue, ContainerFormat string
	Tags                                      []string
	Properties                                map[string]any
}

// checkedImages is the key of driver_internal_info with the images that provision requests have checked, by the keys that name them. No
// request can write it, so the conductors fetch and serve only what it holds.
const checkedImages = "glance_images"

func (n *Node) checked() map[string]any {
	all, _ := n.DriverInternalInfo[checkedImages].(map[string]any)
	return all
}

func (n *Node) checkedAs(key string) Image {
	m, _ := n.checked()[key].(map[string]any)
	size, _ := m["size"].(float64)
	return Image{ID: str(m["id"]), DiskFormat: str(m["disk_format"]), Size: int64(size), Sum: str(m["checksum"]), Partition: m["partition"] == true}
}

// CheckedImage returns the Glance image that image_source names, if a request has checked it.
func (n *Node) CheckedImage() (Image, bool) {
	img := n.checkedAs(ImageSource)
	return img, img.ID != "" && img.ID == GlanceID(str(n.InstanceInfo[ImageSource]))
}

// MayBoot reports whether a request has checked a Glance image as a file that the node boots.
func (n *Node) MayBoot(id string) bool {
	for key := range n.checked() {
		if key != ImageSource && n.checkedAs(key).ID == id {
			return true
		}
	}
	return false
}

// GlanceImages returns the IDs of the images that a request makes the conductors fetch or serve, by the keys that name them.
func (d Drivers) GlanceImages(n *Node, m SetProvision, p *Policy) map[string]string {
	event := m.fsmEvent()
	takesInstance := m.Deploys() || event == "adopt"
	if takesInstance {
		n = d.Detected(n, p)
	}
	deploy, boot, ids := d.Of(n, "deploy"), d.Of(n, "boot"), map[string]string{}
	add := func(info map[string]any, keys ...string) {
		for _, key := range keys {
			if id := GlanceID(str(info[key])); id != "" {
				ids[key] = id
			}
		}
	}
	boots := func(info map[string]any, iso, kernel, ramdisk string) {
		switch {
		case boot.Pretends:
		case boot.BootMedia && str(info[iso]) != "", iso == "boot_iso" && n.NetworkISO() != "":
			add(info, iso)
		case boot.BootMedia:
			add(n.DriverInfo, "bootloader")
			fallthrough
		default:
			add(info, kernel, ramdisk)
		}
	}
	forgetChecked := func() { maps.DeleteFunc(ids, func(key, id string) bool { return n.checkedAs(key).ID == id }) }
	if takesInstance && deploy.Netboot {
		boots(n.InstanceInfo, "boot_iso", "kernel", "ramdisk")
		return ids
	}
	if (event == "service" || event == "rescue") && n.RunsFromRamdisk() { // it boots again afterwards, from what was checked for its deployment
		boots(n.InstanceInfo, "boot_iso", "kernel", "ramdisk")
		forgetChecked()
	}
	if m.Deploys() && deploy.Agent && deploy.Install == nil {
		add(n.InstanceInfo, ImageSource)
	}
	agent := deploy.Agent && (m.Deploys() || (event == "clean" || event == "service") && d.BootsRamdisk(n, m) || (event == "provide" || event == "delete") && p.AutoCleans(n))
	if event == "inspect" || event == "rescue" { // they are named like their interfaces
		agent = d.Of(n, event).Agent
	}
	if agent && event == "rescue" {
		boots(n.DriverInfo, "rescue_iso", "rescue_kernel", "rescue_ramdisk")
		agent = str(n.DriverInfo["rescue_kernel"]) == "" && (!boot.BootMedia || str(n.DriverInfo["rescue_iso"]) == "")
	}
	if agent {
		boots(n.DriverInfo, "deploy_iso", "deploy_kernel", "deploy_ramdisk")
	}
	if event == "delete" { // an instance can be removed while Glance is down
		forgetChecked()
	}
	return ids
}

// Deploys reports whether the request installs an instance.
func (m SetProvision) Deploys() bool { return m.fsmEvent() == "deploy" || m.fsmEvent() == "rebuild" }

// takeImages commits the request's images with its flow. The node may have been changed since they were checked.
func (s *step) takeImages(m SetProvision) error {
	needed := s.env.Facts.GlanceImages
	if len(needed) > 0 && s.env.Facts.PartsDiffer != nil { // that conductor could neither serve them nor continue the flow
		return s.env.Facts.PartsDiffer
	}
	for _, key := range slices.Sorted(maps.Keys(needed)) {
		if m.Images[key].ID != needed[key] {
			return refuse(m.MsgName(), s.n, Unavailable, "The access to image %s in %s of node %s has not been checked: the node has changed meanwhile, "+
				"or the conductor that got the request does not call Glance. Try again.", needed[key], key, s.n.UUID)
		}
	}
	if m.Resolved != nil && m.Resolved.Source != s.n.ImageSourceID() {
		return refuse(m.MsgName(), s.n, Unavailable, "The image_source of node %s has changed while it was checked. Try again.", s.n.UUID)
	}
	m.recordImages(s.n)
	return nil
}

// recordImages writes the request's images into a copy of a node, and forgets those of an instance that ends.
func (m SetProvision) recordImages(n *Node) {
	m.recordResolved(n)
	all := n.checked()
	if img, ok := m.Images[ImageSource]; ok {
		n.InstanceInfo = img.shownIn(n.InstanceInfo, all[ImageSource] == nil)
	}
	if m.Deploys() || m.fsmEvent() == "delete" {
		all = Without(all, InstanceImageKeys...)
	}
	for key, img := range m.Images {
		all = With(all, key, map[string]any{"id": img.ID, "disk_format": img.DiskFormat, "size": float64(img.Size), "checksum": img.Sum, "partition": img.Partition})
	}
	if n.DriverInternalInfo = Without(n.DriverInternalInfo, checkedImages); len(all) > 0 {
		n.DriverInternalInfo = With(n.DriverInternalInfo, checkedImages, all)
	}
}

// shownIn returns instance_info with the image's values in place of an earlier one's. first says that we have recorded no earlier one.
func (img Image) shownIn(info map[string]any, first bool) map[string]any {
	tags := make([]any, len(img.Tags))
	for i, tag := range img.Tags {
		tags[i] = tag
	}
	if first && info["image_properties"] != nil { // Ironic has deployed the instance, and noted the type of that image
		info = Without(info, "image_type")
	}
	info = With(info, "image_tags", tags)
	info["image_properties"] = img.Properties
	for key, value := range map[string]string{
		"image_checksum": img.MD5, "image_os_hash_algo": img.HashAlgo, "image_os_hash_value": img.HashValue,
		"image_disk_format": img.DiskFormat, "image_container_format": img.ContainerFormat,
	} {
		if info[key] = value; value == "" {
			delete(info, key)
		}
	}
	return info
}
