// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"encoding/json"
	"time"

	"ferrite/httpapi"
	"ferrite/httpapi/policy"
	"ferrite/internal/ctxtime"
	"ferrite/persistence"
)

// ReadPolicyFiles returns the rules of some files of oslo.policy, the weakest of which comes first.
func ReadPolicyFiles(paths []string) (map[string]policy.Entry, error) {
	return httpapi.ReadPolicyFiles(paths)
}

func (c *Conductor) policyFiles() policy.Files { return c.front.Load().PolicyFiles() }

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

	key := persistence.Key{Kind: persistence.KindConductor, ID: c.cfg.Name}
	record, _ := c.store.Get(key)
	text, _ := record.Value.([]byte)
	digest := c.policyFiles().Digest()
	var self member
	if err := json.Unmarshal(text, &self); err != nil || self.PolicyDigest == digest {
		return err
	}

	self.PolicyDigest = digest
	text, _ = json.Marshal(self) // it was just decoded
	tx := persistence.Tx{If: []persistence.Cond{{Key: key, Rev: record.Rev}}, Put: []persistence.Put{{Key: key, Value: text}}}
	_, err := c.store.Commit(ctx, tx)
	return err
}

// policyPeers lists the policies that the living conductors obey.
func (c *Conductor) policyPeers() (peers []httpapi.PolicyPeer) {
	view := c.living()
	c.shelf.Scan(persistence.KindConductor, "", func(r persistence.Record) bool {
		var registered member
		text, _ := r.Value.([]byte)
		if json.Unmarshal(text, &registered) != nil {
			return true
		}

		if _, alive := view.Find(registered.Hostname); alive {
			peers = append(peers, httpapi.PolicyPeer{Name: registered.Hostname, Digest: registered.PolicyDigest})
		}
		return true
	})
	return peers
}
