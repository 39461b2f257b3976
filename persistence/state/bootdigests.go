// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package state

import "ferrite/node"

// The digest of an agent's boot covers the URLs of its files and its kernel parameters, so it would confirm a guess of their secrets (L3).
// It is stored under bootsKey, whose value is sealed. The record has sealedDigest in its place, which matches no boot.
const (
	bootsKey     = "ferrite_secret_boots" // in driver_internal_info: digests by the ID of the operation that booted
	sealedDigest = "sealed"
	digestDigits = 32
)

func agentBoots(n *node.Node) []**node.AgentBoot {
	boots := append(make([]**node.AgentBoot, 0, 3), &n.Standby)
	for _, i := range []*node.Intent{n.Intent, n.Paused} {
		if i != nil {
			boots = append(boots, &i.Boot)
		}
	}
	return boots
}

// hideBootDigests moves the digests of n, a clone, to bootsKey.
func hideBootDigests(n *node.Node) {
	var digests map[string]any
	for _, at := range agentBoots(n) {
		if *at == nil || len((*at).Digest) != digestDigits {
			continue
		}
		boot := **at
		digests = node.With(digests, boot.Op, boot.Digest)
		boot.Digest = sealedDigest
		*at = &boot
	}
	if digests != nil {
		n.DriverInternalInfo = node.With(n.DriverInternalInfo, bootsKey, digests)
	}
}

// restoreBootDigests is the inverse, for a freshly decoded n. A digest that an older version has written meanwhile stays.
func restoreBootDigests(n *node.Node) {
	digests, ok := n.DriverInternalInfo[bootsKey].(map[string]any)
	if !ok {
		return
	}
	for _, at := range agentBoots(n) {
		if boot := *at; boot != nil && boot.Digest == sealedDigest {
			boot.Digest, _ = digests[boot.Op].(string)
		}
	}
	if delete(n.DriverInternalInfo, bootsKey); len(n.DriverInternalInfo) == 0 {
		n.DriverInternalInfo = nil
	}
}
