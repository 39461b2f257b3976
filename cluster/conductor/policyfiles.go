// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"time"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/sched/ctxtime"
)

// ReadPolicyFiles returns the rules of some files of oslo.policy, the weakest of which comes first.
func ReadPolicyFiles(paths []string) (map[string]policy.Entry, error) {
	return httpapi.ReadPolicyFiles(paths)
}

func (c *core) policyFiles() policy.Files { return c.front.Load().PolicyFiles() }

func (c *Conductor) reloadPolicy(next Config) error {
	if next.AuthStrategy != c.cfg.AuthStrategy { // that needs a restart, and until then the rules must stay
		return nil
	}
	return c.front.Load().UsePolicyFiles(next.Keystone.PolicyFiles)
}

// announcePolicy keeps the digest in this conductor's record true. A reload does not wait for that, because there may be no majority.
func (c *Conductor) announcePolicy(ctx context.Context) error {
	for ctx.Err() == nil {
		ctxtime.Sleep(ctx, time.Second)
		_ = c.recordDigest(ctx) // the next round tries again
	}
	return nil
}

func (c *Conductor) recordDigest(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	return c.registered.Update(ctx, c.cfg.Name, func(self *member, found bool) (bool, error) {
		before := self.PolicyDigest
		self.PolicyDigest = c.policyFiles().Digest()
		return found && self.PolicyDigest != before, nil
	})
}

// policyPeers lists the policies that the living conductors obey.
func (c *core) policyPeers() (peers []httpapi.PolicyPeer) {
	view := c.living()
	for name, m := range c.registered.All() {
		if _, alive := view.Find(name); alive {
			peers = append(peers, httpapi.PolicyPeer{Name: name, Digest: m.PolicyDigest})
		}
	}
	return peers
}
