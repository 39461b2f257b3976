// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bytes"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"

	"ferrite/cluster/clustertest"
	"ferrite/internal/testkit/bubble"
	"ferrite/internal/testkit/slow"
)

// sky is a set of members that gossip in memory in a bubble, with the real memberlist and virtual time. Every step checks each
// member's View against the invariants.
type sky struct {
	t       *testing.T
	gossip  *clustertest.Gossip
	profile string
	seeds   []string // what --join names
	at      map[string]*Membership
	inc     uint64
	key     []byte
	label   string
	first   map[string]seen // the View of each that was looked at before, and what was in it
}

type seen struct {
	v    *View
	text string
}

// bears is how long a member may be silent without being declared dead: a probe, and the shortest suspicion.
func bears(p Profile) time.Duration { return p.ProbeInterval * time.Duration(1+p.SuspicionMult) }

// notices is after how long a silent member must be gone from the Views in a cluster of this size: two rounds of probes, each
// prolonged by the prober's local health score, and the longest suspicion.
func notices(p Profile, members int) time.Duration {
	return p.ProbeInterval*time.Duration(4*members+p.SuspicionMult*p.SuspicionMost) + time.Second
}

// heals is after how long members that reach each other again must have found each other.
const heals = 2*rejoinEvery + 5*time.Second

// under runs a test in a bubble, with each of these profiles.
func under(t *testing.T, members int, profiles string, run func(s *sky, p Profile)) {
	for _, name := range strings.Fields(profiles) {
		p := Profiles[name]
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				ending(t)
				s := &sky{t: t, gossip: clustertest.NewGossip(), profile: name, at: map[string]*Membership{}, label: "test", first: map[string]seen{}}
				for i := range members {
					s.seeds = append(s.seeds, s.addr(fmt.Sprintf("c%d", i+1)))
				}
				for i := range members {
					s.start(fmt.Sprintf("c%d", i+1))
				}
				s.settled("at first")
				run(s, p)
			})
		})
	}
}

// ending gives memberlist's goroutines the time to end: a bubble has none once its function has returned.
func ending(t *testing.T) { t.Cleanup(func() { time.Sleep(time.Minute) }) }

func (s *sky) addr(name string) string { return "10.0.0." + strings.TrimPrefix(name, "c") + ":7946" }

func (s *sky) join(name, listen string) (*Membership, error) {
	s.inc++
	m, err := Join(Config{
		Member: Member{Name: name, Incarnation: s.inc*7919 + 1, API: "http://" + name}, Listen: listen, Peers: s.seeds,
		Profile: s.profile, Keys: keysOf(s.key), Label: s.label, Through: s.gossip.Listen, Logger: slog.New(slog.DiscardHandler),
	})
	if err == nil {
		s.t.Cleanup(func() { _ = m.Close() })
	}
	return m, err
}

func (s *sky) start(name string) {
	s.t.Helper()
	m, err := s.join(name, s.addr(name))
	if err != nil {
		s.t.Fatal(err)
	}
	s.is(name, m)
}

// is registers m under a name and forgets the observations of its predecessor.
func (s *sky) is(name string, m *Membership) {
	delete(s.first, name)
	s.at[name] = m
}

func (s *sky) kill(name string) {
	_ = s.at[name].Close()
	delete(s.at, name)
}

func (s *sky) names() (out []string) {
	for name := range s.at {
		out = append(out, name)
	}
	slices.Sort(out)
	return out
}

// cut disconnects or reconnects two members.
func (s *sky) cut(a, b string, yes bool) {
	s.gossip.Cut(s.addr(a), s.addr(b), yes)
	s.gossip.Cut(s.addr(b), s.addr(a), yes)
}

// part cuts some members off from the others, or ends that.
func (s *sky) part(some []string, yes bool) {
	for _, a := range some {
		for name := range s.at {
			if !slices.Contains(some, name) {
				s.cut(a, name, yes)
			}
		}
	}
}

func text(v *View) string { return fmt.Sprintf("%d %+v", v.Seq, v.Members) }

func memberNames(v *View) (out []string) {
	for _, m := range v.Members {
		out = append(out, m.Name)
	}
	return out
}

// check checks every View against the rules: none changes once it is made, later ones have higher numbers, names are stable and
// unique, each member sees itself as it is, and a member that sees the same members places every node alike.
func (s *sky) check() {
	s.t.Helper()
	news := false
	for name, m := range s.at {
		news = news || s.first[name].v != m.View()
	}
	if !news {
		return
	}
	owner := map[string]string{}
	for name, m := range s.at {
		v := m.View()
		if old := s.first[name]; old.v != nil {
			if text(old.v) != old.text {
				s.t.Fatalf("a View of %s has changed: it was %s and is %s", name, old.text, text(old.v))
			}
			if old.v != v && v.Seq <= old.v.Seq {
				s.t.Fatalf("%s went from View %d to View %d", name, old.v.Seq, v.Seq)
			}
		}
		s.first[name] = seen{v, text(v)}
		if got := memberNames(v); !slices.IsSorted(got) || len(slices.Compact(slices.Clone(got))) != len(got) {
			s.t.Fatalf("%s sees %v", name, got)
		}
		if x, ok := v.Find(name); !ok || x.Incarnation != m.Self().Incarnation || x.Gossip != m.Addr() {
			s.t.Fatalf("%s does not see itself: %s", name, text(v))
		}
		all := fmt.Sprintf("%+v", v.Members)
		for i := range 5 {
			x, _ := v.Owner(fmt.Sprint("node ", i), "")
			key := fmt.Sprint(i, all)
			if owner[key] == "" {
				owner[key] = x.Name
			}
			if owner[key] != x.Name {
				s.t.Fatalf("of %v some place node %d with %s, %s with %s", memberNames(v), i, owner[key], name, x.Name)
			}
		}
	}
}

// pass advances time and checks the Views meanwhile; each is an extra check, nil = none.
func (s *sky) pass(d time.Duration, each func()) {
	s.t.Helper()
	const step = 100 * time.Millisecond
	for end := time.Now().Add(d); time.Now().Before(end); {
		time.Sleep(min(step, time.Until(end)))
		synctest.Wait()
		s.check()
		if each != nil {
			each()
		}
	}
}

// sees reports whether a member's View has these and nobody else.
func (s *sky) sees(name string, others ...string) bool {
	return slices.Equal(memberNames(s.at[name].View()), others)
}

// until lets time pass until a condition holds, and returns how much did.
func (s *sky) until(what string, most time.Duration, ok func() bool) time.Duration {
	s.t.Helper()
	began := time.Now()
	for !ok() {
		if time.Since(began) > most {
			var all []string
			for _, name := range s.names() {
				all = append(all, fmt.Sprintf("%s sees %v", name, memberNames(s.at[name].View())))
			}
			s.t.Fatalf("not within %s: %s; %s", most, what, strings.Join(all, ", "))
		}
		s.pass(10*time.Millisecond, nil)
	}
	return time.Since(began)
}

// settled waits until every member sees the current incarnation of every other.
func (s *sky) settled(when string) {
	s.t.Helper()
	s.until("all see all "+when, heals+notices(Profiles[s.profile], len(s.at)), func() bool {
		for name := range s.at {
			if !s.sees(name, s.names()...) {
				return false
			}
			for other, m := range s.at {
				if !s.at[name].View().Lives(other, m.Self().Incarnation) {
					return false
				}
			}
		}
		return true
	})
}

// rest waits until earlier faults have no effect: all suspicions have expired and missed refutations have arrived.
func (s *sky) rest(when string) {
	s.t.Helper()
	s.pass(notices(Profiles[s.profile], len(s.at)), nil)
	s.settled(when)
}

// stays returns a check that fails if a View loses a member; besides lists the exceptions.
func (s *sky) stays(what string, besides ...string) func() {
	all := s.names()
	return func() {
		for name := range s.at {
			if !slices.Contains(besides, name) && !s.sees(name, all...) {
				s.t.Fatalf("%s: %s sees %v", what, name, memberNames(s.at[name].View()))
			}
		}
	}
}

// A dead member leaves all Views, not sooner than the profile tolerates silence and not later than it allows; one that announces its
// departure leaves them at once. Its name comes back as another process, at the same address or elsewhere.
func TestDeathLeaveAndReturn(t *testing.T) {
	under(t, 5, "fast mid lan", func(s *sky, p Profile) {
		old := s.at["c2"].Self().Incarnation
		s.kill("c2")
		took := s.until("all miss c2", notices(p, 5), func() bool {
			return !slices.ContainsFunc(s.names(), func(name string) bool { return slices.Contains(memberNames(s.at[name].View()), "c2") })
		})
		if took < bears(p)-p.ProbeInterval { // a probe may have been under way
			s.t.Errorf("c2 was missed after %s, a silence of %s is to be borne", took, bears(p))
		}
		s.start("c2")
		s.settled("after the return of c2")
		if s.at["c1"].View().Lives("c2", old) {
			s.t.Error("the dead incarnation lives")
		}
		wait := make(chan error, 1)
		go func() { wait <- s.at["c3"].Leave(time.Second) }()
		synctest.Wait()
		gone := s.at["c3"]
		delete(s.at, "c3")
		unaware := func() int {
			return len(slices.DeleteFunc(s.names(), func(name string) bool { return !slices.Contains(memberNames(s.at[name].View()), "c3") }))
		}
		// The announcement goes to a few peers at random, so it rarely misses one. That one has to detect the departure.
		took = s.until("all but one miss c3", bears(p), func() bool { return unaware() <= 1 })
		if err := <-wait; err != nil || took >= bears(p) {
			s.t.Errorf("c3 left: %v, seen after %s", err, took)
		}
		_ = gone.Close()
		s.until("all miss c3", notices(p, 5), func() bool { return unaware() == 0 })
		m, err := s.join("c3", "10.0.0.33:7946") // the same name on another host
		if err != nil {
			s.t.Fatal(err)
		}
		s.is("c3", m)
		s.settled("after c3 moved")
		if x, _ := s.at["c1"].View().Find("c3"); x.Gossip != "10.0.0.33:7946" {
			s.t.Errorf("c3 is seen at %s", x.Gossip)
		}
	})
}

// A restart that is quicker than failure detection shows as the same name with another incarnation: the old one is dead.
func TestQuickRestartIsAnotherIncarnation(t *testing.T) {
	under(t, 3, "fast lan", func(s *sky, _ Profile) {
		old := s.at["c2"].Self().Incarnation
		s.kill("c2")
		s.start("c2")
		s.settled("after the restart")
		s.pass(20*time.Second, nil)
		s.settled("a while after the restart")
		for name, m := range s.at {
			if m.View().Lives("c2", old) {
				s.t.Errorf("%s takes the old c2 for alive", name)
			}
		}
	})
}

// A pause that the profile tolerates changes no View. A longer one is a death, and a member that wakes is back in all Views, and all
// in its own.
func TestPauseAndResume(t *testing.T) {
	slow.Costly(t)
	under(t, 5, "fast mid lan", func(s *sky, p Profile) {
		for _, name := range []string{"c1", "c5"} {
			s.gossip.Pause(s.addr(name), true)
			s.pass(bears(p)-p.ProbeInterval, s.stays("a short pause", name))
			s.gossip.Pause(s.addr(name), false)
			s.rest("after a short pause")
		}
		s.gossip.Pause(s.addr("c4"), true)
		s.until("all miss the paused one", notices(p, 5), func() bool {
			return s.sees("c1", "c1", "c2", "c3", "c5") && s.sees("c2", "c1", "c2", "c3", "c5") && s.sees("c3", "c1", "c2", "c3", "c5") && s.sees("c5", "c1", "c2", "c3", "c5")
		})
		s.pass(30*time.Second, nil)
		s.gossip.Pause(s.addr("c4"), false)
		s.settled("after a long pause")
	})
}

// Both sides of a partition keep running, and rejoin when it heals, however long it lasted.
func TestPartitionHeals(t *testing.T) {
	under(t, 5, "fast", func(s *sky, p Profile) {
		for _, d := range []time.Duration{0, 40 * time.Second} {
			s.part([]string{"c1", "c2"}, true)
			s.until("two sides", notices(p, 5), func() bool {
				return s.sees("c1", "c1", "c2") && s.sees("c2", "c1", "c2") && s.sees("c3", "c3", "c4", "c5") && s.sees("c4", "c3", "c4", "c5") && s.sees("c5", "c3", "c4", "c5")
			})
			s.pass(d, nil)
			s.part([]string{"c1", "c2"}, false)
			s.settled("after the cut")
			s.rest("a while after the cut") // the sides exchange their suspicions, and the next cut could swallow a refutation
		}
	})
}

// Two members that do not reach each other, in one direction or both, stay in all Views as long as a third reaches both. One that
// cannot send at all, or cannot receive, is gone and comes back.
func TestAsymmetricReachability(t *testing.T) {
	slow.Costly(t)
	under(t, 5, "fast", func(s *sky, p Profile) {
		s.gossip.Cut(s.addr("c1"), s.addr("c2"), true)
		s.pass(15*time.Second, s.stays("one direction is cut"))
		s.gossip.Cut(s.addr("c2"), s.addr("c1"), true)
		s.pass(15*time.Second, s.stays("both directions are cut"))
		s.cut("c1", "c2", false)
		for _, deaf := range []bool{true, false} {
			way := func(yes bool) {
				for _, other := range []string{"c1", "c2", "c4", "c5"} {
					if deaf {
						s.gossip.Cut(s.addr(other), s.addr("c3"), yes)
					} else {
						s.gossip.Cut(s.addr("c3"), s.addr(other), yes)
					}
				}
			}
			way(true)
			s.until(fmt.Sprintf("c3 is gone, deaf %t", deaf), notices(p, 5), func() bool { return s.sees("c1", "c1", "c2", "c4", "c5") })
			s.pass(10*time.Second, nil)
			way(false)
			s.settled("after one direction came back")
			s.rest("a while after one direction came back")
		}
	})
}

// A member whose links flap faster than the profile detects a death stays in all Views. With its poor local health score it may itself
// take longer to learn that others are alive; there is no lasting effect.
func TestFlapping(t *testing.T) {
	slow.Costly(t)
	under(t, 3, "fast mid", func(s *sky, p Profile) {
		for range 8 {
			s.part([]string{"c2"}, true)
			s.pass(bears(p)-p.ProbeInterval, s.stays("flapping", "c2"))
			s.part([]string{"c2"}, false)
			s.rest("after a cut")
		}
		seq := s.at["c1"].View().Seq
		s.pass(time.Minute, s.stays("calm"))
		if now := s.at["c1"].View().Seq; now != seq {
			s.t.Errorf("in a minute of calm the View of c1 went from %d to %d", seq, now)
		}
	})
}

// A member's metadata reaches all members in at most 512 bytes. Oversized metadata is refused and changes nothing.
func TestWhatMembersSay(t *testing.T) {
	under(t, 3, "fast", func(s *sky, _ Profile) {
		m := s.at["c2"]
		say := func(x *Member) {
			x.Group, x.Version = strings.Repeat("g", 60), "1.2.3-rc.4+0123456789abcdef"
			x.API, x.Raft, x.Remote, x.NATS = "https://conductor-2.example.org:6385", "[2001:db8::aaaa:bbbb:cccc]:7947", "[2001:db8::aaaa:bbbb:cccc]:7948", "[2001:db8::aaaa:bbbb:cccc]:6222"
			x.Draining, x.Cordoned, x.Cut, x.Fresh, x.Joining, x.Expect, x.Cluster = true, true, true, true, true, 5, "01234567"
			x.Name, x.Incarnation = "another", 1 // not theirs to change
		}
		if err := m.Update(say); err != nil {
			s.t.Fatal(err)
		}
		want := m.Self()
		want.Gossip = m.Addr()
		if b := (*delegate)(m).NodeMeta(memberlist.MetaMaxSize); len(b) > memberlist.MetaMaxSize || want.Name != "c2" || want.Incarnation == 1 {
			s.t.Errorf("%d bytes: %s", len(b), b)
		}
		all := func() bool {
			for _, other := range s.at {
				if x, _ := other.View().Find("c2"); x != want {
					return false
				}
			}
			return true
		}
		s.until("all know what c2 says", 5*time.Second, all)
		if err := m.Update(func(x *Member) { x.Group = strings.Repeat("x", 400) }); err == nil || !strings.Contains(err.Error(), "512") {
			s.t.Errorf("more than gossip carries: %v", err)
		}
		s.pass(15*time.Second, nil)
		if !all() || m.Self().Group != want.Group {
			s.t.Errorf("what was refused is told nevertheless: %+v", m.Self())
		}
	})
}

// A cordoned member's share among sixty exceeds 512 bytes. It reaches all members, including one that joins later, and so does a Cut
// announced with it.
func TestAllHearWhatOneOfSixtyKeeps(t *testing.T) {
	const heard = time.Minute // usually at once; a member that gossip misses gets it from the state exchange every 10 s
	under(t, 5, "lan", func(s *sky, _ Profile) {
		m := s.at["c2"]
		var sixty []string
		for i := range 60 {
			sixty = append(sixty, fmt.Sprintf("c%d", i+1))
		}
		kept := NewView(1, members(sixty...)).Hold("c2", 1000)
		if err := m.Update(func(x *Member) { x.Cordoned, x.Kept = true, kept }); err != nil {
			s.t.Fatal(err)
		}
		all := func(cut bool) func() bool {
			return func() bool {
				for _, other := range s.at {
					if x, _ := other.View().Find("c2"); !x.Cordoned || x.Kept != kept || x.Cut != cut {
						return false
					}
				}
				return true
			}
		}
		s.until("all know what c2 keeps", heard, all(false))
		s.start("c6")
		s.until("so does a new one", heard, all(false))
		if err := m.Update(func(x *Member) { x.Cut = true }); err != nil {
			s.t.Fatal(err)
		}
		s.until("all know that c2 is cut", heard, all(true))
		if err := m.Update(func(x *Member) { x.Cordoned, x.Kept = false, "" }); err != nil {
			s.t.Fatal(err)
		}
		s.until("none has an overflow", heard, func() bool {
			for _, other := range s.at {
				if len((*delegate)(other).LocalState(false)) > 0 {
					return false
				}
			}
			return true
		})
	})
}

// A member that has another key or another label and the cluster ignore each other; another key is logged.
func TestStrangersAreNotSeen(t *testing.T) { // L4
	key := func(k string) []byte { return []byte(strings.Repeat(k, 32)) }
	bubble.Test(t, func(t *testing.T) {
		ending(t)
		var told syncBuffer
		gossip := clustertest.NewGossip()
		join := func(n int, key []byte, label string) *Membership {
			m, err := Join(Config{
				Member: Member{Name: fmt.Sprint("c", n), Incarnation: uint64(n)}, Listen: fmt.Sprintf("10.0.0.%d:7946", n),
				Peers: []string{"10.0.0.1:7946", "10.0.0.2:7946", "10.0.0.3:7946", "10.0.0.4:7946"}, Keys: keysOf(key), Label: label, Through: gossip.Listen, Logger: slog.New(slog.NewTextHandler(&told, nil)),
			})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = m.Close() })
			return m
		}
		c1, c2, c3, c4 := join(1, key("a"), "ferrite"), join(2, key("a"), "ferrite"), join(3, key("b"), "ferrite"), join(4, key("a"), "other")
		time.Sleep(time.Minute)
		for m, want := range map[*Membership][]string{c1: {"c1", "c2"}, c2: {"c1", "c2"}, c3: {"c3"}, c4: {"c4"}} {
			if got := memberNames(m.View()); !slices.Equal(got, want) {
				t.Errorf("%s sees %v, wanted %v", m.Self().Name, got, want)
			}
		}
		if !strings.Contains(told.String(), "another cluster key") {
			t.Error("nobody told of another key")
		}
	})
}

// A second live conductor with the same name learns of the conflict and displaces nobody; it gets the name when the first dies.
func TestATakenNameIsTold(t *testing.T) {
	under(t, 3, "fast", func(s *sky, p Profile) {
		first := s.at["c2"].Self().Incarnation
		second, err := s.join("c2", "10.0.0.22:7946")
		if err != nil {
			s.t.Fatal(err)
		}
		var at string
		s.pass(15*time.Second, func() {
			select {
			case at = <-second.Taken():
			default:
			}
			for _, name := range []string{"c1", "c3"} {
				if !s.at[name].View().Lives("c2", first) {
					s.t.Fatalf("%s has lost the first c2", name)
				}
			}
		})
		if at != s.addr("c2") {
			s.t.Errorf("the second c2 was told of %q, wanted %s", at, s.addr("c2"))
		}
		s.kill("c2")
		s.is("c2", second)
		s.pass(notices(p, 3), nil)
		s.settled("with the second c2")
	})
}

// Under any faults, Views keep their invariants, members that were healthy throughout never lose each other, and in the end all live
// members see each other (S7: how a View is used is up to the conductor).
func TestWhateverTheGossipGoesThrough(t *testing.T) {
	slow.Test(t, "it takes seconds of CPU")
	for seed := range uint64(slow.Size(2, 1)) {
		rng := rand.New(rand.NewPCG(seed, 3))
		under(t, 5, "fast mid", func(s *sky, p Profile) {
			well := map[string]time.Time{}   // since when a member is healthy
			missed := map[string]time.Time{} // since when one misses another
			trouble := func(names ...string) {
				for _, name := range names {
					well[name] = time.Now().Add(heals + notices(p, 5))
				}
			}
			held := func() { // a faulty member's suspicion of another may be believed for a moment
				for a, m := range s.at {
					for b, other := range s.at {
						pair, now := a+" "+b, time.Now()
						if now.Before(well[a]) || now.Before(well[b]) || m.View().Lives(b, other.Self().Incarnation) {
							delete(missed, pair)
						} else if since, ok := missed[pair]; !ok {
							missed[pair] = now
						} else if now.Sub(since) > heals {
							s.t.Fatalf("%s and %s are well, and the one has not seen the other for %s: %s", a, b, now.Sub(since), text(m.View()))
						}
					}
				}
			}
			for range slow.Size(25, 8) {
				who := fmt.Sprintf("c%d", 1+rng.IntN(5))
				m := s.at[who]
				d := time.Duration(rng.Int64N(int64(3 * bears(p))))
				switch rng.IntN(6) {
				case 0:
					trouble(who)
					if m == nil {
						s.start(who)
					} else {
						s.kill(who)
					}
				case 1:
					trouble(who)
					s.gossip.Pause(s.addr(who), true)
					s.pass(d, held)
					s.gossip.Pause(s.addr(who), false)
					trouble(who)
				case 2:
					side := s.names()
					side = side[:rng.IntN(len(side)+1)]
					trouble(s.names()...)
					s.part(side, true)
					s.pass(d, held)
					s.part(side, false)
					trouble(s.names()...)
				case 3:
					other := fmt.Sprintf("c%d", 1+rng.IntN(5))
					trouble(who, other)
					s.gossip.Cut(s.addr(who), s.addr(other), true)
					s.pass(d, held)
					s.gossip.Cut(s.addr(who), s.addr(other), false)
				case 4:
					if m != nil {
						delete(s.at, who)
						_ = m.Leave(time.Second)
						trouble(who)
					}
				case 5:
					if m != nil {
						_ = m.SetDraining(!m.Self().Draining)
					}
				}
				s.pass(d, held)
			}
			for i := range 5 {
				if name := fmt.Sprintf("c%d", i+1); s.at[name] == nil {
					s.start(name)
				}
			}
			s.settled("in the end")
			for name, m := range s.at {
				want := m.Self()
				want.Gossip = m.Addr()
				for other, x := range s.at {
					if got, _ := x.View().Find(name); !reflect.DeepEqual(got, want) {
						s.t.Errorf("%s says %+v of itself, %s sees %+v", name, want, other, got)
					}
				}
			}
		})
	}
}

// syncBuffer is a buffer for concurrent writers.
type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (b *syncBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.Write(p)
}

func (b *syncBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.b.String()
}
