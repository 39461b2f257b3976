// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"

	"ferrite/cluster/clusterkey"
)

// newKeys installs the current keys. Gossip accepts all of them at once; the other users follow.
func (c *core) newKeys(keys [][]byte) {
	if c.membership == nil {
		return
	}
	c.gossipKeyring.Set(keys)
	secrets, err := clusterkey.GossipKeys(keys)
	if err == nil {
		err = c.membership.SetKeys(secrets)
	}
	if err != nil {
		c.log.Error("the gossip does not take the new keys", "error", err)
	}
	c.gossipKeyring.Poke()
}

// tellKeys announces which keys are known here, and makes the NATS servers use the current ones.
func (c *Conductor) tellKeys(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-c.gossipKeyring.News():
		}
		if err := c.membership.TellKeys(); err != nil {
			c.log.Warn("the others do not know which keys this conductor has", "error", err)
		}
		if c.nats == nil {
			continue
		}
		secrets := clusterkey.RouteSecrets(c.gossipKeyring.Get())
		if err := c.nats.SetSecrets(secrets[0], secrets[1:]...); err != nil {
			c.log.Warn("the NATS servers of the conductors are not joined with the new key: a subscriber here misses what others send", "error", err)
		}
	}
}

// reloadKeys rereads the key file; added keys can decrypt from now on.
func (c *Conductor) reloadKeys() error {
	err := c.keys.Reload()
	if err != nil && c.membership == nil { // a lone conductor manages its own key and has always ignored the file's content here
		c.log.Warn("reload: the cluster key stays as it is", "error", err)
		return nil
	}
	return err
}
