// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"time"

	"ferrite/node"
)

// A machine or BMC cannot be given a new URL while it boots or reads firmware. So a dropped cluster key still opens the
// files of the work that began before, but never a file that would reveal an agent's token (L3).

// Keys has the cluster keys. Both methods return the one that signs first.
type Keys interface {
	InUse() [][]byte
	// UsedSince also returns the keys that were dropped after a time.
	UsedSince(time.Time) [][]byte
}

// clockSlack allows for the clock of the conductor that has begun an operation.
const clockSlack = time.Minute

// keysOf returns the keys that may have signed one kind of a node's URLs.
type keysOf func(*node.Node) [][]byte

// urlKeys derives the keys of URLs from cluster keys, so each conductor can check the URLs of the others.
func urlKeys(clusterKeys [][]byte) (keys [][]byte) {
	for _, key := range clusterKeys {
		h := hmac.New(sha256.New, key)
		h.Write([]byte("boot"))
		keys = append(keys, h.Sum(nil))
	}
	return keys
}

// signingKeys are all known keys, the one that signs first. All open the files of a boot script, since anybody can ask
// for a new script.
func (s *Server) signingKeys() [][]byte { return urlKeys(s.Keys.UsedSince(time.Time{})) }

// operationKeys are the keys that were in use during the node's operation.
func (s *Server) operationKeys(n *node.Node) [][]byte {
	op := cmp.Or(n.Paused, n.Intent)
	if op == nil {
		return urlKeys(s.Keys.InUse())
	}
	return urlKeys(s.Keys.UsedSince(op.Since.Add(-clockSlack)))
}

// cdKeys are the keys that may have signed the node's isoSubject.
func (s *Server) cdKeys(n *node.Node) [][]byte {
	op := cmp.Or(n.Paused, n.Intent)
	kept := n.KeptBoot()
	switch {
	case n.BootsInstance(), kept != nil && kept.ReadyCD: // the machine runs from a CD of earlier work, without a token
		return s.signingKeys()
	case op == nil, !op.Media, kept != nil: // no CD is inserted, so the subject does not prove that the token is known
		return urlKeys(s.Keys.InUse())
	}
	return s.operationKeys(n)
}
