// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func resolvedReplay(t *testing.T, deploy, source string) *replay {
	r := glanceReplay(t, node.Available, deploy, "ipxe", slices.Concat(node.InstanceImageKeys, node.AgentImageKeys)...)
	r.n.InstanceInfo = map[string]any{node.ImageSource: source}
	r.env.Policy.Autodetect = []string{"ramdisk", "bootc", "direct"}
	return r
}

func TestADeploymentKeepsTheLayerThatItsRequestHasFound(t *testing.T) {
	r := resolvedReplay(t, "autodetect", "oci://registry.example/os:9")
	found := &node.ResolvedImage{Source: r.n.ImageSourceID(), Manifest: "sha256:a", Layer: "sha256:b", Size: 5}
	_, err := Step(r.env, r.n, node.SetProvision{Verb: "active", Resolved: &node.ResolvedImage{Source: "another"}})
	require.ErrorContains(t, err, "has changed while it was checked")

	r.send(node.SetProvision{Verb: "active", Resolved: found})
	assert.Equal(t, "direct", r.n.Interfaces["deploy"])
	r.finish(func() { assert.Equal(t, found, r.n.ResolvedImage()) })

	rebuild := node.SetProvision{Verb: "rebuild"} // the tag names a container now
	assert.Equal(t, "bootc", r.env.Facts.Drivers.Detected(rebuild.Asked(r.n), &r.env.Policy).Interfaces["deploy"])
	changed := r.n.Clone()
	changed.InstanceInfo = node.With(changed.InstanceInfo, node.ImageSource, "oci://registry.example/private:9")
	assert.Nil(t, changed.ResolvedImage())
	r.send(node.SetProvision{Verb: "deleted"})
	assert.NotContains(t, r.n.DriverInternalInfo, node.ResolvedImageKey)
}

func TestNoOwnerOfAFlowCanGiveACompressedImageToTheAgent(t *testing.T) {
	for _, own := range []any{nil, "local"} {
		r := resolvedReplay(t, "direct", "http://images.example/disk.xz")
		if own != nil {
			r.n.InstanceInfo[node.DownloadSourceKey] = own
		}
		r.send(node.SetProvision{Verb: "active", Resolved: &node.ResolvedImage{Source: r.n.ImageSourceID()}})
		actions := r.finish(func() { assert.Equal(t, "local", r.n.InstanceInfo[node.DownloadSourceKey]) })
		writes := slices.IndexFunc(actions, func(a string) bool { return strings.Contains(a, "write_image") })
		require.Positive(t, writes)
		assert.Contains(t, actions[writes-1], node.StepImage)

		r.send(node.SetProvision{Verb: "rebuild"})
		assert.Equal(t, own, r.n.InstanceInfo[node.DownloadSourceKey], "the next image finds the node as its user has left it")
	}
}

func TestTheRecordOfAnImageDoesNotDependOnItsPassword(t *testing.T) { // L3
	recorded := func(password string) any {
		r := resolvedReplay(t, "direct", "http://images:"+password+"@images.example/disk.xz")
		r.send(node.SetProvision{Verb: "active", Resolved: &node.ResolvedImage{Source: r.n.ImageSourceID()}})
		require.NotNil(t, r.n.ResolvedImage())
		return r.n.DriverInternalInfo[node.ResolvedImageKey]
	}
	assert.Equal(t, recorded("hunter2"), recorded("swordfish"))
}
