// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func resolvedReplay(t *testing.T, deploy, source string) *replay {
	r := glanceReplay(t, Available, deploy, "ipxe", slices.Concat(InstanceImageKeys, AgentImageKeys)...)
	r.n.InstanceInfo = map[string]any{ImageSource: source}
	r.env.Policy.Autodetect = []string{"ramdisk", "bootc", "direct"}
	return r
}

func TestADeploymentKeepsTheLayerThatItsRequestHasFound(t *testing.T) {
	r := resolvedReplay(t, "autodetect", "oci://registry.example/os:9")
	found := &ResolvedImage{Source: r.n.ImageSourceID(), Manifest: "sha256:a", Layer: "sha256:b", Size: 5}
	_, err := Step(r.env, r.n, SetProvision{Verb: "active", Resolved: &ResolvedImage{Source: "another"}})
	require.ErrorContains(t, err, "has changed while it was checked")

	r.send(SetProvision{Verb: "active", Resolved: found})
	assert.Equal(t, "direct", r.n.Interfaces["deploy"])
	r.finish(func() { assert.Equal(t, found, r.n.ResolvedImage()) })

	rebuild := SetProvision{Verb: "rebuild"} // the tag names a container now
	assert.Equal(t, "bootc", r.env.Facts.Drivers.Detected(rebuild.Asked(r.n), &r.env.Policy).Interfaces["deploy"])
	changed := r.n.Clone()
	changed.InstanceInfo = With(changed.InstanceInfo, ImageSource, "oci://registry.example/private:9")
	assert.Nil(t, changed.ResolvedImage())
	r.send(SetProvision{Verb: "deleted"})
	assert.NotContains(t, r.n.DriverInternalInfo, resolvedImage)
}

func TestNoOwnerOfAFlowCanGiveACompressedImageToTheAgent(t *testing.T) {
	for _, own := range []any{nil, "local"} {
		r := resolvedReplay(t, "direct", "http://images.example/disk.xz")
		if own != nil {
			r.n.InstanceInfo[downloadSource] = own
		}
		r.send(SetProvision{Verb: "active", Resolved: &ResolvedImage{Source: r.n.ImageSourceID()}})
		actions := r.finish(func() { assert.Equal(t, "local", r.n.InstanceInfo[downloadSource]) })
		writes := slices.IndexFunc(actions, func(a string) bool { return strings.Contains(a, "write_image") })
		require.Positive(t, writes)
		assert.Contains(t, actions[writes-1], StepImage)

		r.send(SetProvision{Verb: "rebuild"})
		assert.Equal(t, own, r.n.InstanceInfo[downloadSource], "the next image finds the node as its user has left it")
	}
}

func TestTheRecordOfAnImageDoesNotDependOnItsPassword(t *testing.T) { // L3
	recorded := func(password string) any {
		r := resolvedReplay(t, "direct", "http://images:"+password+"@images.example/disk.xz")
		r.send(SetProvision{Verb: "active", Resolved: &ResolvedImage{Source: r.n.ImageSourceID()}})
		require.NotNil(t, r.n.ResolvedImage())
		return r.n.DriverInternalInfo[resolvedImage]
	}
	assert.Equal(t, recorded("hunter2"), recorded("swordfish"))
}
