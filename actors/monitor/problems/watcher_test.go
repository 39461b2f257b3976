// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package problems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/actors/monitor/visits"
	"ferrite/bmc"
	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
	"ferrite/node/inventory"
	"ferrite/node/inventory/health"
	"ferrite/persistence"
	"ferrite/persistence/memory"
)

const interval = 15 * time.Minute

var (
	supply = health.Fault{ID: "ps2", Kind: health.PowerSupply, Number: 2, Condition: health.InputLost, Severity: node.HealthCritical, Text: "PS2 Status: input lost"}
	ecc    = health.Entry{Lasting: true, Fault: health.Fault{ID: "dimm", Kind: health.Memory, Condition: health.Uncorrectable, Severity: node.HealthCritical}}
)

// host is a machine behind its BMC.
type host struct {
	contact      health.Contact
	expiry       health.Expiry
	signs        health.Signs
	faults       []health.Fault
	log          []health.Entry
	logReads     int
	partReads    int
	partsFailing bool
	logFailing   bool
	thorough     int // readings of the log
}

func (h *host) loseSupply() {
	h.signs, h.faults = health.Heard|health.ReportsCritical, []health.Fault{supply}
}

func (h *host) repair() { h.signs, h.faults = health.Heard, nil }

// site is a store with nodes n0, n1 ..., their machines, and a watcher on a fake clock.
type site struct {
	persistence.Store
	*Board
	t       testing.TB
	ids     []string
	watcher *Watcher
	stop    func()

	listsConsoles atomic.Bool

	mu      sync.Mutex // guards the fields below
	hosts   map[string]*host
	slow    time.Duration // of a reading of the parts
	slowLog time.Duration // of a reading of the log
	refuses error         // of each commit
	commits int
	gets    map[persistence.Kind]int // records that were read
	events  []persistence.Event
}

func newSite(t testing.TB, nodes int) *site {
	s := &site{Store: memory.New(memory.Options{}), t: t, hosts: map[string]*host{}, gets: map[persistence.Kind]int{}, stop: func() {}}
	s.Board = NewBoard(s, Config{Enabled: func() bool { return true }, Watched: func(n *node.Node) bool { return n.ConductorGroup == "" }, Topic: func() (string, string) { return "t", "" }})
	t.Cleanup(func() { s.stop(); _ = s.Store.Close() })
	for i := range nodes {
		s.ids = append(s.ids, uuid.NewSHA1(uuid.Nil, fmt.Append(nil, i)).String())
		s.hosts[s.ids[i]] = &host{contact: health.Answers, signs: health.Heard}
		s.write(i, func(*node.Node) {})
	}
	return s
}

func (s *site) write(i int, change func(*node.Node), more ...persistence.Put) {
	n, key := node.Node{UUID: s.ids[i], Name: fmt.Sprint("n", i), ProvisionState: node.Available, PowerState: node.PowerOff}, persistence.Key{Kind: persistence.KindNode, ID: s.ids[i]}
	if old, ok := s.Node(n.UUID); ok {
		n = *old
	}
	change(&n)
	_, err := s.Store.Commit(context.Background(), persistence.Tx{If: []persistence.Cond{{Key: key, Rev: n.Rev}}, Put: append(more, persistence.Put{Key: key, Value: &n})})
	require.NoError(s.t, err)
}

// takeOver replaces the watcher by one that knows only the store.
func (s *site) takeOver() *site {
	s.stop()
	s.watcher = &Watcher{
		Board: s.Board, Interval: interval, Pulses: s.pulses, Logger: slog.New(slog.DiscardHandler),
		Examiner: func(*node.Node) bmc.Examiner { return s }, Visits: &visits.Scheduler{}, Place: placeOf,
		ListsConsoles: s.listsConsoles.Load,
	}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { _ = s.watcher.Run(ctx) })
	s.stop = func() { cancel(); running.Wait() }
	return s
}

func (s *site) Commit(ctx context.Context, tx persistence.Tx) (node.Rev, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.refuses != nil {
		return 0, s.refuses
	}
	s.commits, s.events = s.commits+1, append(s.events, tx.Events...)
	return s.Store.Commit(ctx, tx)
}

func (s *site) Get(key persistence.Key) (persistence.Record, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.gets[key.Kind]++
	return s.Store.Get(key)
}

func (s *site) pulses(all []health.Pulse) []health.Pulse {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range s.ids {
		if n, ok := s.Node(id); ok && s.hosts[id] != nil {
			h := s.hosts[id]
			all = append(all, health.Pulse{UUID: id, Rev: n.Rev, Contact: h.contact, Signs: h.signs, Expiry: h.expiry})
		}
	}
	return all
}

func (s *site) Examine(ctx context.Context, n *node.Node) (health.Findings, error) {
	s.mu.Lock()
	s.hosts[n.UUID].partReads++
	h, slow := *s.hosts[n.UUID], s.slow
	s.mu.Unlock()
	if n.Shard == "starved" {
		slow = longestVisit
	}
	if ctxtime.Sleep(ctx, slow); h.partsFailing {
		return health.Findings{}, errors.New("insufficient privilege")
	}
	return health.Findings{Faults: h.faults, Parts: map[string]bool{supply.ID: true}}, nil
}

func (s *site) News(ctx context.Context, n *node.Node, from health.Position) (health.News, error) {
	s.mu.Lock()
	slow := s.slowLog
	s.mu.Unlock()
	ctxtime.Sleep(ctx, slow)

	s.mu.Lock()
	defer s.mu.Unlock()
	h := s.hosts[n.UUID]
	if h.logReads++; h.logFailing {
		return health.News{}, errors.New("forbidden")
	}
	if from.Thorough {
		h.thorough++
	}
	news := health.News{Position: health.Position{Known: true, Count: len(h.log)}}
	if from.Known {
		news.Entries = slices.Clone(h.log[from.Count:])
	}
	return news, nil
}

// then changes the site, lets time pass, and returns the list.
func (s *site) then(change func(), wait time.Duration) (list string) {
	s.mu.Lock()
	change()
	s.mu.Unlock()
	time.Sleep(wait)
	synctest.Wait()
	for _, g := range s.report().Causes {
		list += g.Cause + " " + g.Hosts + "\n"
	}
	return list
}

func (s *site) report() health.Report { return s.Report(everyNode, everyProblem, 10) }
func (s *site) host(i int) *host      { return s.hosts[s.ids[i]] }

func (s *site) healthOf(i int) string {
	n, _ := s.Node(s.ids[i])
	return s.HealthOf(n)
}

// placeOf gives each node a BMC of its own, unless its description names one.
func placeOf(n *node.Node) visits.Visit {
	return visits.Visit{Node: n.UUID, Controller: cmp.Or(n.Description, n.Name), Network: n.Shard, Access: n.DriverInfo, SharesRate: n.Driver == "ipmi"}
}

func nothing()                         {}
func everyNode(*node.Node) bool        { return true }
func everyProblem(health.Problem) bool { return true }

func onFakeClock(t *testing.T, nodes int, test func(t *testing.T, s *site)) {
	synctest.Test(t, func(t *testing.T) { test(t, newSite(t, nodes).takeOver()) })
}

func TestUnchangedHealthCostsOneLogReadingATurnAndNoCommit(t *testing.T) { // M2
	onFakeClock(t, 3, func(t *testing.T, s *site) {
		s.then(func() { s.host(0).loseSupply(); s.host(1).log = []health.Entry{ecc} }, 30*time.Second)
		assert.Equal(t, []string{"critical", "unknown"}, []string{s.healthOf(0), s.healthOf(1)})
		assert.Equal(t, "Power supply 2: input lost n0\n", s.then(nothing, interval), "an old entry is history")
		s.then(func() { s.commits, s.host(1).logReads = 0, 0 }, 4*interval)
		s.takeOver().then(nothing, 4*interval)
		assert.Equal(t, []int{0, 8, 1}, []int{s.commits, s.host(1).logReads, s.host(1).partReads})
		assert.Equal(t, map[string]int{"ok": 2, "warning": 0, "critical": 1, "unknown": 0}, s.report().Nodes)
		assert.WithinDuration(t, time.Now(), s.watcher.Seen(s.ids)[s.ids[0]]["sensors/ps2"], interval)
	})
}

func TestATickReadsOnlyTheRecordsThatHaveChanged(t *testing.T) {
	onFakeClock(t, 300, func(t *testing.T, s *site) {
		s.then(nothing, interval)
		s.mu.Lock()
		s.host(7).loseSupply()
		clear(s.gets)
		s.mu.Unlock()
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		const ticks = 30 // each reads the stamp
		assert.Less(t, s.gets[persistence.KindSetting], ticks+20)
		assert.Equal(t, "critical", s.healthOf(7))

		_, _, err := s.Edit(t.Context(), everyNode, func(r health.Record) (health.Record, int) { return r.Close(everyProblem, time.Now()) })
		require.NoError(t, err)
		assert.Equal(t, "Power supply 2: input lost n7\n", s.then(nothing, 2*paceOf(interval).tick), "a record that another has changed ends the rest")
	})
}

func TestAProblemSurvivesATakeoverAndEndsByItself(t *testing.T) {
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		s.then(s.host(0).loseSupply, 2*time.Minute)
		nodes, _, err := s.Edit(t.Context(), everyNode, func(r health.Record) (health.Record, int) {
			return r.Acknowledge(everyProblem, &health.Ack{Note: "ordered"})
		})
		require.NoError(t, err)
		require.Equal(t, 1, nodes)
		s.takeOver().then(nothing, interval)
		assert.Equal(t, "ordered", s.report().Causes[0].Problems[0].Acknowledged.Note)
		s.stop()
		s.then(func() { s.host(0).repair(); s.host(0).log = []health.Entry{ecc} }, time.Hour)
		assert.Equal(t, "Memory: uncorrectable error n0\n", s.takeOver().then(nothing, 3*time.Minute), "what happened while nobody watched")
		require.Len(t, s.events, 3)
		assert.Equal(t, "t.error.ferrite.node.health", s.events[0].Subject)
		assert.Empty(t, s.events[0].Node)
		assert.Regexp(t, `"begun":\[\],"ended":\[{.*"cause":"Power supply 2: input lost"`, string(s.events[2].Body))
	})
}

func TestAMassFailureIsOneLineAndFewCommits(t *testing.T) { // M3
	const nodes = 1000
	onFakeClock(t, nodes, func(t *testing.T, s *site) {
		list := s.then(func() {
			s.slow = 4 * time.Second
			for _, h := range s.hosts {
				h.loseSupply()
			}
		}, 45*time.Second)
		assert.Contains(t, list, "Machine: reports critical health", "the BMCs are too slow to name the part")
		assert.Equal(t, nodes, s.report().Nodes["critical"])
		assert.Equal(t, "Power supply 2: input lost n[0-999]\n", s.then(nothing, 2*time.Minute))
		assert.Less(t, s.commits, 40)
		assert.Len(t, s.report().Causes[0].Problems, 10)
		assert.Len(t, s.KeptOut(5), nodes/20)
	})
}

func TestFlappingSignsCostFewReadingsAndCommits(t *testing.T) { // M3
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		const minutes = 120
		for i := range minutes * 60 / 45 {
			list := s.then([]func(){s.host(0).loseSupply, s.host(0).repair, s.host(0).repair, s.host(0).repair, s.host(0).repair}[i%5], 45*time.Second)
			assert.Regexp(t, "^(.*\n)?$", list)
		}
		assert.LessOrEqual(t, s.commits, 10)
		assert.LessOrEqual(t, s.host(0).partReads, minutes)
	})
}

func TestAFaultWithoutAStatusOrAnEntryIsFoundWithinADay(t *testing.T) {
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		s.then(nothing, interval)
		s.then(func() { s.host(0).partReads = 0 }, fullEvery*interval)
		assert.Equal(t, 1, s.host(0).partReads)
		assert.NotEmpty(t, s.then(func() { s.host(0).faults = []health.Fault{supply} }, fullEvery*interval))
	})
}

func TestAStarvedNetworkDelaysNoOther(t *testing.T) {
	const nodes = 4 * mostUrgent
	onFakeClock(t, nodes+1, func(t *testing.T, s *site) {
		for i := range nodes {
			s.write(i, func(n *node.Node) { n.Shard = "starved" })
		}
		s.then(func() {
			for i := range nodes {
				s.host(i).loseSupply()
			}
		}, 2*time.Minute)
		assert.Equal(t, node.HealthOK, s.healthOf(nodes))
		assert.Contains(t, s.then(s.host(nodes).loseSupply, 2*time.Minute), fmt.Sprint("input lost n", nodes))
	})
}

func TestAMachineThatCannotBeReadIsNotOK(t *testing.T) {
	onFakeClock(t, 4, func(t *testing.T, s *site) {
		s.then(func() { s.host(0).partsFailing = true }, 2*time.Minute)
		s.write(2, func(n *node.Node) { n.Refused = &node.Refusal{} })
		s.write(3, func(n *node.Node) { n.Maintenance = true })
		assert.Empty(t, s.then(func() { s.host(1).contact, s.host(2).contact, s.host(3).logReads = health.Silent, health.Silent, 0 }, time.Minute))
		assert.Equal(t, "BMC: does not answer n1\nBMC: refuses the login n2\n", s.then(nothing, 2*interval))
		assert.Equal(t, health.Reasons{LeftAlone: 1, Unreadable: 1}, s.report().Unknown)
		assert.Zero(t, s.host(3).logReads)
		assert.Equal(t, "BMC: refuses the login n2\n", s.then(func() { s.host(1).contact, s.host(0).partsFailing = health.Answers, false }, 4*interval), "after its back-off")
		assert.Equal(t, []string{"ok", "ok"}, []string{s.healthOf(0), s.healthOf(1)})
		s.write(0, func(n *node.Node) { n.ConductorGroup = "without a conductor" })
		assert.Equal(t, health.Unknown, s.healthOf(0))
	})
}

func TestNothingIsLostOrReadAgainWhileTheLogTakesNoCommit(t *testing.T) {
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		s.then(nothing, 2*time.Minute)
		s.then(func() { s.refuses, s.host(0).log, s.host(0).logReads = persistence.ErrNoQuorum, []health.Entry{ecc}, 0 }, 3*interval)
		assert.Equal(t, 1, s.host(0).logReads)
		assert.Equal(t, "Memory: uncorrectable error n0\n", s.then(func() { s.refuses = nil }, 10*time.Second))
	})
}

func TestAnotherBMCOrNodeInheritsNothing(t *testing.T) {
	onFakeClock(t, 2, func(t *testing.T, s *site) {
		s.then(s.host(1).loseSupply, 2*time.Minute)
		s.stop()
		s.write(0, func(n *node.Node) { n.Description = "another address" })
		old, _ := s.Get(persistence.Key{Kind: persistence.KindNode, ID: s.ids[1]})
		_, err := s.Store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: old.Key, Rev: old.Rev}}, Del: []persistence.Key{old.Key}})
		require.NoError(t, err)
		s.write(1, func(n *node.Node) { n.ProvisionState = node.Enroll })
		assert.Empty(t, s.takeOver().then(func() { s.host(0).log = []health.Entry{ecc} }, 2*interval))
		assert.Equal(t, 2, s.host(0).partReads)

		old, _ = s.Get(old.Key)
		_, err = s.Store.Commit(t.Context(), persistence.Tx{If: []persistence.Cond{{Key: old.Key, Rev: old.Rev}}, Del: []persistence.Key{old.Key}})
		require.NoError(t, err)
		s.then(nothing, interval+time.Minute)
		_, kept := s.Get(keyOf(s.ids[1]))
		assert.False(t, kept)
	})
}

func TestPartsThatAnEarlierInventoryHad(t *testing.T) {
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		inspect := func(gpus int, disks ...any) string {
			var devices []any
			for range gpus {
				devices = append(devices, map[string]any{"vendor_id": "10de", "class": "030200"})
			}
			h := &inventory.Hardware{UUID: s.ids[0], Inventory: map[string]any{"disks": disks, "pci_devices": devices}}
			s.write(0, func(n *node.Node) { n.InspectionFinishedAt = time.Now() }, persistence.Put{Key: persistence.Key{Kind: persistence.KindInventory, ID: h.UUID}, Value: h})
			return s.then(nothing, 2*time.Minute)
		}
		disk := func(serial, transport string) any { return map[string]any{"serial": serial, "tran": transport} }
		assert.Empty(t, inspect(8, disk("a", "sata"), disk("b", "sata"), disk("stick", "usb")))
		assert.Empty(t, inspect(8, disk("a", "sata"), disk("b", "sata")))
		assert.Equal(t, "Disk: missing n0\nGPU: missing n0\n", inspect(7, disk("a", "sata")))
		s.takeOver().then(func() { clear(s.gets) }, interval)
		assert.Zero(t, s.gets[persistence.KindInventory], "a new owner has read an inventory that was counted")
		assert.Empty(t, inspect(8, disk("a", "sata"), disk("b", "sata")))
	})
}

// BenchmarkFleet measures one node of a fleet in which every fifth is broken.
func BenchmarkFleet(b *testing.B) {
	for _, nodes := range []int{5000, 50_000} {
		s := newSite(b, nodes)
		var all []*node.Node
		s.Nodes(nil, func(n *node.Node) bool { all = append(all, n); return true })
		_, err := s.update(b.Context(), all, func(n *node.Node, r health.Record) (health.Record, bool) {
			found := health.Findings{Parts: map[string]bool{supply.ID: true}}
			if n.Created%5 == 0 {
				found.Faults = []health.Fault{supply}
			}
			return r.After(health.Look{At: time.Now(), BMC: placeOf(n).Controller, Signs: health.Heard, Findings: &found}, health.Sightings{}, time.Minute)
		})
		require.NoError(b, err)
		pulses := s.pulses(nil)
		w := &Watcher{
			Board: s.Board, pace: paceOf(interval), Pulses: func([]health.Pulse) []health.Pulse { return pulses },
			Examiner: func(*node.Node) bmc.Examiner { return s }, Place: placeOf,
		}
		for _, work := range []struct {
			name string
			run  func()
		}{{"list", func() { s.report() }}, {"metrics", func() { s.Count() }}, {"tick", func() { w.plan(time.Now()) }}} {
			b.Run(fmt.Sprint(work.name, "/", nodes), func(b *testing.B) {
				for work.run(); b.Loop(); {
					work.run()
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*nodes), "ns/node")
			})
		}
	}
}

func TestACertificateIsAProblemBeforeAndAfterItsEnd(t *testing.T) {
	onFakeClock(t, 1, func(t *testing.T, s *site) {
		const due = "BMC: needs a new certificate n0\n"
		assert.Equal(t, due, s.then(func() { s.host(0).expiry = 1e9 }, interval))

		commits := s.commits
		assert.Equal(t, due, s.takeOver().then(nothing, interval))
		assert.Equal(t, commits, s.commits)

		expire := func() { s.host(0).contact = health.ExpiredCertificate }
		assert.Contains(t, s.then(expire, interval), "BMC: has an expired certificate n0")

		renew := func() { s.host(0).contact, s.host(0).expiry = health.Answers, 0 }
		assert.Empty(t, s.then(renew, interval))
	})
}
