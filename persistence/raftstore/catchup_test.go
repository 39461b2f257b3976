// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package raftstore_test

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
	"ferrite/persistence/raftstore"
)

// slowLink limits and counts the bytes that one member receives.
type slowLink struct {
	net.Listener
	bitsPerSecond int
	breakEvery    int // bytes after which a connection breaks; 0 = never
	stallAfter    int // bytes after which a connection delivers nothing more, and stays open; 0 = never
	received      atomic.Int64
}

func (l *slowLink) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return &slowConn{Conn: c, link: l, closed: make(chan struct{})}, err
}

type slowConn struct {
	net.Conn
	link     *slowLink
	received int
	closed   chan struct{}
	once     sync.Once
}

func (c *slowConn) Close() error {
	c.once.Do(func() { close(c.closed) })
	return c.Conn.Close()
}

func (c *slowConn) Read(p []byte) (int, error) {
	if c.link.breakEvery > 0 && c.received > c.link.breakEvery {
		return 0, net.ErrClosed
	}
	if c.link.stallAfter > 0 && c.received > c.link.stallAfter {
		select {
		case <-c.closed:
		case <-time.After(10 * time.Minute): // lets a test that has failed end
		}
		return 0, net.ErrClosed
	}
	n, err := c.Conn.Read(p[:min(len(p), 16<<10)])
	c.received += n
	c.link.received.Add(int64(n))
	time.Sleep(time.Duration(n*8) * time.Second / time.Duration(c.link.bitsPerSecond))
	return n, err
}

// missEntries stops a member and calls commitLarge.
func (c *crowd) missEntries(name string, entries int) (size int, last string) {
	c.leave(name)
	time.Sleep(time.Second) // the batch that waits for the member is then empty
	defer time.Sleep(3 * time.Second)
	return c.commitLarge(entries)
}

// commitLarge commits large entries that do not compress. It returns their bytes, and the digest of the last value.
func (c *crowd) commitLarge(entries int) (size int, last string) {
	value := make([]byte, 200<<10)
	for i := range entries {
		_, _ = rand.Read(value)
		c.commit(c.of["c1"], putSetting(fmt.Sprint("large-", i), string(value), 0))
	}
	return entries * len(value), fmt.Sprintf("%x", sha256.Sum256(value))
}

func digestOf(s *raftstore.Store, id string) string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(settingOf(s, id))))
}

// comeBack starts a member behind a slow link, and does not wait for it to catch up.
func (c *crowd) comeBack(name string, link *slowLink) *raftstore.Store {
	cfg := c.config(name, false)
	link.Listener, cfg.Net.Listener = cfg.Net.Listener, link
	s, err := raftstore.Begin(cfg)
	require.NoError(c.t, err)
	c.t.Cleanup(func() { _ = s.Close() })
	return s
}

func memberOf(t *testing.T, s *raftstore.Store, name string) raftstore.Member {
	for _, m := range s.Members.List(t.Context()) {
		if m.Name == name {
			return m
		}
	}
	t.Fatalf("%s is no member", name)
	return raftstore.Member{}
}

func TestAMemberCatchesUpOverASlowLink(t *testing.T) {
	slow.Test(t, "it writes and replicates 50 MB")
	for name, c := range map[string]struct {
		entries  int
		link     *slowLink
		snapshot bool
	}{
		"entries at 20 Mbit/s":              {80, &slowLink{bitsPerSecond: 20e6}, false},
		"entries at 1 Mbit/s":               {6, &slowLink{bitsPerSecond: 1e6}, false},
		"entries on connections that break": {60, &slowLink{bitsPerSecond: 15e6, breakEvery: 5 << 20}, false},
		"a snapshot at 20 Mbit/s":           {80, &slowLink{bitsPerSecond: 20e6}, true},
		"a snapshot that takes 40 seconds":  {25, &slowLink{bitsPerSecond: 1e6}, true},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				crowd := newMemoryCrowd(t)
				c1, c2, _ := crowd.three()
				size, last := crowd.missEntries("c3", c.entries)
				if c.snapshot {
					require.NoError(t, raftstore.CutLog(c1))
				} else {
					raftstore.ForgetRecentEntries(t, c1)
				}
				c3 := crowd.comeBack("c3", c.link)

				time.Sleep(time.Second)
				for _, asked := range []*raftstore.Store{c1, c2, c3} {
					m := memberOf(t, asked, "c3")
					require.True(t, m.Behind)
					require.Equal(t, c.snapshot, m.Snapshot.Sent > 0 && m.Snapshot.Sent < m.Snapshot.Size, "%+v", m.Snapshot)
					require.False(t, memberOf(t, asked, "c2").Behind)
				}
				require.Contains(t, c3.Members.WaitsFor(), "the rest of the log from c1")

				crowd.eventually("the leader keeps its log for c3", func() bool { return raftstore.Feeding(c1) })

				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				err := c3.WaitApplied(ctx, c1.Applied())
				ratio := float64(c.link.received.Load()) / float64(size)
				t.Logf("bytes sent : bytes lacking = %.3f", ratio)
				require.NoError(t, err)
				require.LessOrEqual(t, ratio, 1.3)
				require.Equal(t, last, digestOf(c3, fmt.Sprint("large-", c.entries-1)))
				require.False(t, memberOf(t, c2, "c3").Behind)
				time.Sleep(time.Second)
				require.False(t, raftstore.Feeding(c1))
				require.Equal(t, 1, strings.Count(crowd.logs.String(), "a conductor is behind the log"))
				require.Equal(t, 1, strings.Count(crowd.logs.String(), "a conductor has caught up"))
			})
		})
	}
}

// Few entries are missing, but they take ten seconds: with that member's vote, nothing could be committed for so long.
func TestAMemberThatIsBehindGetsNoVote(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		crowd := newMemoryCrowd(t)
		c1 := crowd.join("c1", true)
		crowd.join("c2", false)
		crowd.missEntries("c2", 6)
		c2 := crowd.comeBack("c2", &slowLink{bitsPerSecond: 1e6})
		require.Error(t, c1.Members.HandOver(t.Context()))
		require.Equal(t, []string{"c1"}, c1.Members.Voters())

		crowd.join("c3", false)
		time.Sleep(time.Second)
		require.Less(t, c2.Applied(), c1.Applied())
		require.Equal(t, []string{"c1"}, c1.Members.Voters())
		time.Sleep(10 * time.Second)
		crowd.voters("c1", "c2", "c3")
	})
}

// A member that was never away falls behind during a burst, while raft's pipeline feeds it.
func TestABurstReachesAMemberOnASlowLinkOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		crowd := newMemoryCrowd(t)
		c1, link := crowd.join("c1", true), &slowLink{bitsPerSecond: 4e6}
		c2 := crowd.comeBack("c2", link)
		require.NoError(t, c2.Join())
		size, last := crowd.commitLarge(25)
		ctx, cancel := context.WithTimeout(t.Context(), 15*time.Second)
		defer cancel()
		require.NoError(t, c2.WaitApplied(ctx, c1.Applied()))
		require.LessOrEqual(t, float64(link.received.Load())/float64(size), 1.1)
		require.Equal(t, last, digestOf(c2, "large-24"))
	})
}

func TestTheVoterThatIsBehindLosesItsVoteFirst(t *testing.T) {
	slow.Test(t, "it runs five members")
	bubble.Test(t, func(t *testing.T) {
		crowd := newMemoryCrowd(t)
		c1, _, _ := crowd.three()
		crowd.join("c4", false)
		crowd.join("c5", false)
		crowd.voters("c1", "c2", "c3", "c4", "c5")
		crowd.missEntries("c4", 6)
		crowd.comeBack("c4", &slowLink{bitsPerSecond: 1e6})
		crowd.leave("c5")
		require.NoError(t, c1.Members.Evict(t.Context(), "c5"))
		time.Sleep(2 * time.Second)
		require.ElementsMatch(t, []string{"c1", "c2", "c3"}, c1.Members.Voters())
	})
}

// Raft's main loop reads a snapshot, and its shutdown waits for both the sender and the receiver.
func TestASnapshotThatStallsHoldsNobodyUp(t *testing.T) {
	slow.Test(t, "it runs three members for minutes of simulated time")
	for name, end := range map[string]func(t *testing.T, crowd *crowd, c3 *raftstore.Store){
		"the receiver stops": func(t *testing.T, _ *crowd, c3 *raftstore.Store) {
			began := time.Now()
			require.NoError(t, c3.Close())
			require.Less(t, time.Since(began), 5*time.Second)
		},
		"the sender stops, and the receiver's vote elects the next leader": func(t *testing.T, crowd *crowd, _ *raftstore.Store) {
			began := time.Now()
			crowd.leave("c1")
			require.Less(t, time.Since(began), 5*time.Second)
			crowd.leave("c2")
			c2, err := raftstore.Begin(crowd.config("c2", false)) // it has lost whatever lead c1 gave it
			require.NoError(t, err)
			defer c2.Close()
			time.Sleep(time.Minute)
			leader, _, _ := c2.Role()
			require.Equal(t, "c2", leader)
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				crowd := newMemoryCrowd(t)
				c1, _, _ := crowd.three()
				crowd.missEntries("c3", 8)
				require.NoError(t, raftstore.CutLog(c1))
				c3 := crowd.comeBack("c3", &slowLink{bitsPerSecond: 20e6, stallAfter: 100 << 10})
				crowd.eventually("a snapshot is under way", func() bool { return memberOf(t, c1, "c3").Snapshot.Sent > 0 })
				time.Sleep(time.Second)
				end(t, crowd, c3)
			})
		})
	}
}
