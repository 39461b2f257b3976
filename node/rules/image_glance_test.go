// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
	"ferrite/node/flowplan"
)

const someImage, otherImage = "aaaaaaaa-0000-4000-8000-000000000001", "bbbbbbbb-0000-4000-8000-000000000002"

// glanceReplay has a node whose keys all name someImage, except the given ones.
func glanceReplay(t *testing.T, from node.State, deploy, boot string, without ...string) *replay {
	r := newReplay(t, nil, "")
	r.n = r.fresh("ipmi")
	maps.Copy(r.n.Interfaces, map[string]string{"deploy": deploy, "boot": boot, "inspect": "agent", "rescue": "agent"})
	r.n.ProvisionState = from
	for _, key := range node.InstanceImageKeys {
		r.n.InstanceInfo = node.Without(node.With(r.n.InstanceInfo, key, someImage), without...)
	}
	for _, key := range node.AgentImageKeys {
		r.n.DriverInfo = node.Without(node.With(r.n.DriverInfo, key, "glance://"+someImage), without...)
	}
	return r
}

// RealFiles is the deploy driver's list of the files of a use. The tests of the external package set it.
var RealFiles func(node.Drivers, *node.Node, node.Use) []node.File

// realFiles are drivers that name the files of each use, and object to nothing.
type realFiles struct {
	flowplan.NoChecks
	drivers node.Drivers
}

func (c realFiles) Files(n *node.Node, u node.Use) []node.File { return RealFiles(c.drivers, n, u) }

// checked returns a request as the API makes it, and sets the facts as the owner does.
func (r *replay) checked(m node.SetProvision) node.SetProvision {
	r.env.Facts.CallsGlance, r.env.Facts.Checks, m.Images = true, realFiles{drivers: r.env.Facts.Drivers}, map[string]node.Image{}
	for _, flow := range flowplan.For(r.env, r.n, m).Flows {
		for _, f := range flow.Files {
			if id := node.GlanceID(f.Value); id != "" && flowplan.NeedsAccessCheck(r.n, &flow, f) {
				m.Images[f.Key] = node.Image{ID: id, Size: 5, Sum: "sum", MD5: "sum"}
			}
		}
	}
	return m
}

func TestARequestNeedsTheImagesThatItsFlowUses(t *testing.T) {
	const cd, agent = "redfish-virtual-media", "deploy_kernel deploy_ramdisk"
	for _, row := range []struct{ deploy, boot, verb, without, want string }{
		{"direct", "ipxe", "rebuild", "", agent + " image_source"},
		{"direct", cd, "active", "", "deploy_iso image_source"},
		{"direct", cd, "clean", "deploy_iso", "redfish_deploy_iso"},
		{"direct", cd, "clean", "deploy_iso redfish_deploy_iso", "bootloader " + agent},
		{"direct", "ipxe", "service", "", agent},
		{"direct", "ipxe", "provide", "", agent},
		{"direct", "ipxe", "deleted", "", agent},
		{"direct", "ipxe", "rescue", "", "rescue_kernel rescue_ramdisk"},
		{"direct", "ipxe", "rescue", "rescue_kernel rescue_ramdisk", agent},
		{"direct", "ipxe", "adopt", "", ""},
		{"direct", "ipxe", "abort", "", ""},
		{"ramdisk", "ipxe", "active", "", "kernel ramdisk"},
		{"ramdisk", "ipxe", "adopt", "", "kernel ramdisk"},
		{"ramdisk", cd, "active", "", "boot_iso"},
		{"bootc", "ipxe", "active", "", agent},
		{"fake", "ipxe", "active", "", ""},
		{"fake", "ipxe", "inspect", "", agent},
	} {
		r := glanceReplay(t, node.Available, row.deploy, row.boot, strings.Fields(row.without)...)
		assert.Equal(t, row.want, strings.Join(slices.Sorted(maps.Keys(r.checked(node.SetProvision{Verb: row.verb}).Images)), " "), row)
	}
}

func TestAFlowBeginsOnlyWithTheImagesThatWereChecked(t *testing.T) {
	r := glanceReplay(t, node.Available, "direct", "ipxe")
	early := r.checked(node.SetProvision{Verb: "active"})
	r.n.InstanceInfo = map[string]any{node.ImageSource: otherImage, "image_os_hash_value": "old", "image_type": "partition", "image_properties": map[string]any{}}
	m := r.checked(node.SetProvision{Verb: "active"})
	for _, unchecked := range []node.SetProvision{early, {Verb: "active"}} {
		_, err := Step(r.env, r.n, unchecked)
		require.ErrorContains(t, err, "has not been checked")
	}
	env := r.env
	env.Facts.PartsDiffer = errors.New("another conductor does not call Glance")
	_, err := Step(env, r.n, m)
	require.ErrorIs(t, err, env.Facts.PartsDiffer)

	r.send(m)
	img, ok := r.n.CheckedImage()
	assert.True(t, ok)
	assert.Equal(t, node.Image{ID: otherImage, Size: 5, Sum: "sum"}, img)
	assert.Equal(t, []string{"image_checksum", "image_properties", node.ImageSource, "image_tags"}, slices.Sorted(maps.Keys(r.n.InstanceInfo)))
	assert.True(t, r.n.MayBoot(someImage))
	assert.False(t, r.n.MayBoot(otherImage), "a disk image is not served as a kernel")
}

func TestTheImageIsFetchedAgainAfterTheBootAndAfterOtherSteps(t *testing.T) {
	r := glanceReplay(t, node.Available, "direct", "ipxe")
	r.send(r.checked(node.SetProvision{Verb: "active"}))
	actions := r.finish(func() {})
	writes := slices.IndexFunc(actions, func(a string) bool { return strings.Contains(a, "write_image") })
	require.Positive(t, writes)
	assert.Contains(t, actions[writes-1], node.StepImage)
	plans := slices.IndexFunc(actions, func(a string) bool { return strings.Contains(a, node.StepPlan) })
	assert.Contains(t, actions[plans-1], node.StepImage)
	assert.Equal(t, node.Active, r.n.ProvisionState)
}

func TestARamdiskInstanceKeepsItsCheckedImagesUntilItEnds(t *testing.T) {
	r := glanceReplay(t, node.Available, "ramdisk", "ipxe", node.AgentImageKeys...)
	r.send(r.checked(node.SetProvision{Verb: "active"}))
	r.finish(func() {})
	assert.True(t, r.n.MayBoot(someImage))
	r.n.InstanceInfo = node.With(r.n.InstanceInfo, "kernel", otherImage)
	assert.False(t, r.n.MayBoot(otherImage))
	assert.Equal(t, []string{"kernel"}, slices.Collect(maps.Keys(r.checked(node.SetProvision{Verb: "service"}).Images)))
	r.send(r.checked(node.SetProvision{Verb: "deleted"}))
	assert.False(t, r.n.MayBoot(someImage))
}

func TestAnAdoptedRamdiskInstanceMayBootItsImages(t *testing.T) {
	r := glanceReplay(t, node.Manageable, "ramdisk", "ipxe", node.AgentImageKeys...)
	r.send(r.checked(node.SetProvision{Verb: "adopt"}))
	r.finish(func() {})
	assert.True(t, r.n.BootsInstance())
	assert.True(t, r.n.MayBoot(someImage))
}

func TestAnUndeployNeedsNoImageThatWasCheckedBefore(t *testing.T) {
	r := glanceReplay(t, node.Available, "direct", "ipxe")
	r.send(r.checked(node.SetProvision{Verb: "active"}))
	r.finish(func() {})
	r.n.DriverInfo = node.With(r.n.DriverInfo, "deploy_ramdisk", otherImage)
	m := r.checked(node.SetProvision{Verb: "deleted"})
	assert.Equal(t, []string{"deploy_ramdisk"}, slices.Collect(maps.Keys(m.Images)))
	r.send(m)
	assert.True(t, r.n.MayBoot(someImage))
}

func TestATimeoutNamesWhyTheKernelWasNotServed(t *testing.T) {
	r := glanceReplay(t, node.Manageable, "direct", "ipxe")
	for r.send(r.checked(node.SetProvision{Verb: "inspect"})); len(r.effects) > 0; {
		r.answer()
	}
	r.send(node.BootProgress{Stage: node.BootScript, Failure: "Glance answered 502"})
	r.send(node.BootProgress{Stage: node.BootScript})
	s := &step{n: r.n, env: r.env}
	assert.Contains(t, s.lastSign(r.n.Paused), "Glance answered 502")
}
