// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"ferrite/persistence/clusterversion"
	"ferrite/persistence/datadir"
)

// Whether two members may talk with one another, and if not, why.
const (
	compatible   = iota
	otherVersion // one of them does not know the cluster version
	outdatedRelease
	olderFolder // the peer's folder predates a recovery or restore of our log
	newerFolder // the peer has a recovered or restored version of our log
	otherCluster
	otherKey
	sameName
)

// incompatibility is why two members must not talk, with a text that both sides can log.
type incompatibility struct {
	kind int
	text string // "" = they are compatible
}

// mirrored is the same incompatibility as the other member sees it.
func (i incompatibility) mirrored() incompatibility {
	switch i.kind {
	case olderFolder:
		i.kind = newerFolder
	case newerFolder:
		i.kind = olderFolder
	}
	return i
}

// checkPeer compares the hello of another member with ours.
func checkPeer(mine, theirs hello) incompatibility {
	switch {
	case theirs.Version > mine.knows():
		return leftBehind(mine, theirs)
	case mine.Version > theirs.knows():
		return leftBehind(theirs, mine)
	case theirs.Cluster == "" || mine.Cluster == "" || theirs.Cluster == mine.Cluster:
	case slices.Contains(mine.Former, theirs.Cluster):
		return incompatibility{olderFolder, outlived(theirs, mine)}
	case slices.Contains(theirs.Former, mine.Cluster):
		return incompatibility{newerFolder, outlived(mine, theirs)}
	default:
		return incompatibility{otherCluster, fmt.Sprintf("%s belongs to cluster %s, %s to cluster %s: a data folder of another cluster cannot join, start with an empty one; "+
			"after a restore, keep the restored folder and move the others away", theirs.Name, theirs.Cluster, mine.Name, mine.Cluster)}
	}
	switch {
	case !opens(mine.Keys, theirs.Keys) || !opens(theirs.Keys, mine.Keys):
		return incompatibility{otherKey, fmt.Sprintf("%s has the cluster key with fingerprint %s, %s that with fingerprint %s: give both the same --cluster-key-file",
			theirs.Name, strings.Join(theirs.Keys, "/"), mine.Name, strings.Join(mine.Keys, "/"))}
	case theirs.ID == mine.ID && theirs.Process != mine.Process:
		return incompatibility{sameName, "both are " + mine.ID + ": give each conductor a name of its own"}
	}
	return incompatibility{}
}

// checkNewcomer is checkPeer for a member that calls this one. It also refuses an outdated release.
func checkNewcomer(mine, theirs hello) incompatibility {
	if theirs.knows() < clusterversion.Floor {
		text := fmt.Sprintf("%s runs a release before %s, which cannot work beside that of %s: stop it, and upgrade it", theirs.Name, clusterversion.PreviousRelease, mine.Name)
		return incompatibility{outdatedRelease, text}
	}
	return checkPeer(mine, theirs)
}

// leftBehind is the incompatibility of a member that does not know the cluster version.
func leftBehind(old, now hello) incompatibility {
	text := fmt.Sprintf("%s has cluster version %d, and %s knows only version %d: upgrade the older one", now.Name, now.Version, old.Name, old.knows())
	return incompatibility{otherVersion, text}
}

// outlived is the text about a data folder that is older than a recovery.
func outlived(old, now hello) string {
	return fmt.Sprintf("the data folder of %s belongs to the log from before its recovery (cluster %s; that of %s is cluster %s since): nothing of it can be taken over; stop %s, move its data folder away and start it with an empty one",
		old.Name, old.Cluster, now.Name, now.Cluster, old.Name)
}

// incompatiblePeers are the members that this one must not talk with, by name.
type incompatiblePeers struct {
	mu sync.Mutex // guards by
	by map[string]incompatiblePeer
}

type incompatiblePeer struct {
	incompatibility
	open  bool // its store is open
	since time.Time
}

// maxIncompatible bounds how many of them are remembered.
const maxIncompatible = 64

func (p *incompatiblePeers) note(theirs hello, why incompatibility) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.by == nil || len(p.by) >= maxIncompatible {
		p.by = map[string]incompatiblePeer{}
	}
	since := time.Now()
	if old, ok := p.by[theirs.Name]; ok && old.kind == why.kind {
		since = old.since
	}
	p.by[theirs.Name] = incompatiblePeer{why, theirs.Open, since}
}

// noteIncompatible remembers and logs why another member is refused.
func (ms *Members) noteIncompatible(theirs hello, why incompatibility, address string) {
	ms.incompatible.note(theirs, why)
	if ms.s.logged.due(theirs.Name + why.text) {
		ms.s.log.Warn("a conductor is refused", "name", theirs.Name, "address", address, "reason", why.text)
	}
}

// Refusal returns why the last handshake with a conductor was refused, or "" if it was not.
func (ms *Members) Refusal(name string) string {
	ms.incompatible.mu.Lock()
	defer ms.incompatible.mu.Unlock()
	return ms.incompatible.by[name].text
}

// forget removes a member that has become compatible.
func (p *incompatiblePeers) forget(theirs hello) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.by, theirs.Name)
}

// has reports whether any member is incompatible in this way.
func (p *incompatiblePeers) has(kind int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, peer := range p.by {
		if peer.kind == kind {
			return true
		}
	}
	return false
}

// fatalIncompatibility returns why this conductor can never start, or nil. A member with a log does not give up on a peer of another
// version, which may be upgraded next, nor at once on another cluster, since its own majority may still appear.
func (ms *Members) fatalIncompatibility() error {
	ms.incompatible.mu.Lock()
	defer ms.incompatible.mu.Unlock()
	foreign := map[string]bool{} // members of other clusters
	var refused error
	for name, peer := range ms.incompatible.by {
		switch {
		case peer.kind == newerFolder:
			return fmt.Errorf("%s refuses this conductor, whose data folder is %s: %s", name, ms.s.cfg.Dir, peer.text)
		case peer.kind == olderFolder && peer.open: // two clusters would command the same machines
			return fmt.Errorf("%s runs on with the log from before the recovery of %s, and both would command the same machines: to keep the recovered log, stop %s and move its data folder away; to keep the other one, move %s away; then start this conductor again", name, ms.s.cfg.Dir, name, ms.s.cfg.Dir)
		case (peer.kind == otherVersion || peer.kind == otherCluster) && ms.s.raft.LastIndex() == 0:
			return fmt.Errorf("%s refuses this conductor: %s", name, peer.text)
		case peer.kind == otherCluster:
			if foreign[name] = true; time.Since(peer.since) > ms.s.cfg.Net.grace() {
				refused = fmt.Errorf("%s refuses this conductor, whose data folder is %s: %s", name, ms.s.cfg.Dir, peer.text)
			}
		}
	}
	if refused == nil {
		return nil
	}
	live := ms.s.cfg.Net.Live()
	voters, own := 0, 0
	for _, m := range ms.s.raft.GetConfiguration().Configuration().Servers {
		if m.Suffrage == raft.Voter {
			voters++
			if name := datadir.MemberName(m.ID); m.ID == ms.s.id || slices.Contains(live, name) && !foreign[name] {
				own++
			}
		}
	}
	if own > voters/2 {
		return nil
	}
	return refused
}

// meetTime bounds the wait for any peer at startup; wordTime bounds the first handshakes.
const (
	meetTime = time.Second
	wordTime = 5 * time.Second
)

// meet handshakes with all live members before an existing log is used, because one may know that the log is outdated. A sole voter would
// otherwise contact no peer. If there are peers, or were before a recovery, it waits briefly for gossip, which has only just started.
func (ms *Members) meet() {
	known := len(ms.s.raft.GetConfiguration().Configuration().Servers) > 1 || len(ms.cluster().Former) > 0
	others := ms.others()
	for end := time.Now().Add(meetTime); known && ms.s.alone() && len(others) == 0 && time.Now().Before(end); {
		select {
		case <-ms.s.life.Done():
			return
		case <-ms.s.cfg.Net.Stop:
			return
		case <-time.After(20 * time.Millisecond):
		}
		others = ms.others()
	}
	met := make(chan struct{})
	if len(others) == 0 || !ms.s.port.spawn(func() {
		defer close(met)
		ms.statuses(ms.s.life, others)
	}) {
		return
	}
	ask, cancel := context.WithTimeout(ms.s.life, wordTime)
	defer cancel()
	select {
	case <-met:
	case <-ask.Done():
	}
}

// others returns the names of the other live members.
func (ms *Members) others() []string {
	return slices.DeleteFunc(slices.Clone(ms.s.cfg.Net.Live()), func(name string) bool { return name == ms.s.cfg.Name })
}
