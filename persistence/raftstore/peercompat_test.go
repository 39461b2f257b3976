// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"strings"
	"testing"
	"time"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/persistence/raftstore"
)

// greeted sends a hello to a member and returns what it answers.
func (c *crowd) greeted(name, hello string) string {
	c.t.Helper()
	c.mu.Lock()
	at := c.at[name]
	c.mu.Unlock()
	conn, err := c.dial(c.t.Context(), at)
	if err != nil {
		return err.Error()
	}
	defer conn.Close()
	_, _ = conn.Write([]byte{'c'})
	say(conn, hello)
	return hear(conn)
}

// opened starts a member in the background.
func opened(cfg raftstore.Config) <-chan error {
	ended := make(chan error, 1)
	go func() {
		s, err := raftstore.Open(cfg)
		if err == nil {
			_ = s.Close()
		}
		ended <- err
	}()
	return ended
}

const another = `{"Version":99,"Name":"c9","ID":"c9#1","Process":1}`

// A new member of another version exits, because no peer will admit it. A peer logs its repeated attempts once.
func TestANewcomerOfAnotherVersionEnds(t *testing.T) { // L1
	t.Parallel()
	c := newCrowd(t)
	c.join("c1", true)
	for range 5 {
		if got := c.greeted("c1", another); !strings.Contains(got, "has cluster version 99") {
			t.Errorf("the caller hears %s", got)
		}
	}
	lines := func() int { return strings.Count(c.logs.String(), `msg="a conductor is refused" me=c1`) }
	c.eventually("the line, which may follow the answer", func() bool { return lines() > 0 })
	if n := lines(); n != 1 {
		t.Errorf("%d lines, wanted one\n%s", n, c.logs)
	}
	ended := opened(newcomer(c))
	var err error
	c.eventually("c2 ends", func() bool {
		c.greeted("c2", another)
		select {
		case err = <-ended:
			return true
		default:
			return false
		}
	})
	if err == nil || !strings.Contains(err.Error(), "c9 has cluster version 99") || !strings.Contains(err.Error(), "upgrade the older one") {
		t.Errorf("it ends with %v", err)
	}
}

// newcomer is c2, which the other members do not see.
func newcomer(c *crowd) raftstore.Config {
	cfg := c.config("c2", false)
	c.mu.Lock()
	delete(c.live, "c2")
	c.mu.Unlock()
	return cfg
}

// A member of the log waits: the one that refuses it may be the next one to be upgraded.
func TestAMemberWaitsForTheOthersToBeUpgraded(t *testing.T) { // L1
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		c.three()
		for _, name := range []string{"c1", "c2", "c3"} {
			c.leave(name)
		}
		cfg := c.config("c2", false)
		stop := make(chan struct{})
		cfg.Net.Stop = stop
		ended := opened(cfg)
		c.eventually("c2 refuses the other version", func() bool { return strings.Contains(c.greeted("c2", another), "has cluster version 99") })
		asked, began := 0, time.Now()
		c.eventually("c2 is asked by others again and again", func() bool {
			select {
			case err := <-ended:
				t.Fatalf("it ended: %v", err)
			default:
			}
			c.greeted("c2", another)
			asked++
			return asked >= 50 && time.Since(began) > 3*cfg.Net.Grace
		})
		close(stop)
		if err := <-ended; err == nil || !strings.Contains(err.Error(), "1 of 3 voters are here") {
			t.Errorf("it waited for something else: %v", err)
		}
	})
}

// A member that finds only another cluster's members exits and names its own cluster.
func TestAFolderAmongStrangersEnds(t *testing.T) { // L4
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		b := newMemoryCrowd(t)
		b1, _, _ := b.three()
		b.commit(b1, putSetting("cluster_id", "theirs", 0))
		b.eventually("all have it", func() bool { return settingOf(b.of["c2"], "cluster_id") == "theirs" })
		for _, name := range []string{"c1", "c2", "c3"} {
			b.leave(name)
		}
		c := newMemoryCrowd(t)
		d1 := c.join("d1", true)
		c.commit(d1, putSetting("cluster_id", "ours", 0))
		c.dirs["c2"] = b.dirs["c2"]
		if why := c.refused("c2"); !strings.Contains(why, "d1 refuses this conductor") || !strings.Contains(why, "to cluster theirs") && !strings.Contains(why, "belongs to cluster theirs") {
			t.Errorf("it ends with %q", why)
		}
		if m := d1.Members.List(t.Context()); len(m) != 1 {
			t.Errorf("members %+v", m)
		}
	})
}

// A refused conductor runs, but cannot vote.
func TestARefusedVoterIsNotCounted(t *testing.T) { // L1
	t.Parallel()
	c := newCrowd(t)
	c1, _, _ := c.three()
	c.leave("c2")
	c.leave("c3")
	c.mu.Lock()
	c.live["c2"] = true
	c.mu.Unlock()
	c.eventually("c1 names the refusal", func() bool {
		c.greeted("c1", strings.ReplaceAll(another, "c9", "c2"))
		return strings.Contains(c1.Members.WaitsFor(), "c2 and c3: 1 of 3 voters are here, 2 are needed; c2 runs, but is incompatible")
	})
}

// After a restore the voters' names belong to another cluster, of which only the leader calls a member that has no vote.
func TestANonVoterOfAnotherClusterEnds(t *testing.T) { // L4
	slow.Costly(t)
	t.Parallel()
	bubble.Test(t, func(t *testing.T) {
		c := newMemoryCrowd(t)
		old, _, _ := c.three()
		c.commit(old, putSetting("cluster_id", "old", 0))
		c4 := c.join("c4", false)
		c.eventually("c4 has the id", func() bool { return settingOf(c4, "cluster_id") == "old" })
		for _, name := range []string{"c4", "c3", "c2", "c1"} {
			c.leave(name)
		}
		c.dirs["c1"], c.dirs["c2"], c.dirs["c3"] = "", "", ""
		c.commit(c.join("c1", true), putSetting("cluster_id", "new", 0))
		for _, name := range []string{"c2", "c3"} {
			s := c.join(name, false)
			c.eventually(name+" has the id", func() bool { return settingOf(s, "cluster_id") == "new" })
		}
		if why := c.refused("c4"); !strings.Contains(why, "a data folder of another cluster cannot join") {
			t.Errorf("c4 ends with %q", why)
		}
	})
}
