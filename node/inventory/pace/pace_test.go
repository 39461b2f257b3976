// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package pace

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/node"
)

func TestSubnetsTakeTurnsAndSilentMachinesGoLast(t *testing.T) {
	nodes := strings.Fields("a1 a2? a3 a4 b1? b2 c1 c2 a5?")
	machine := func(name string) Machine { return Machine{Subnet: name[:1], Silent: strings.HasSuffix(name, "?")} }

	ordered, window := Arrange(For("power", "power on"), nodes, machine)
	assert.Equal(t, "a1 b2 c1 a3 c2 a4 a2? b1? a5?", strings.Join(ordered, " "))
	assert.Equal(t, Usual, window)

	ordered, _ = Arrange(For("power", "rebooting"), nodes, machine)
	assert.Equal(t, "a1 a3 a4 b2 c1 c2 a2? b1? a5?", strings.Join(ordered, " "))
}

func TestTheWindowOfAPowerOnGrowsWithTheSubnets(t *testing.T) {
	var hosts []string
	for i := range 5000 {
		hosts = append(hosts, fmt.Sprintf("10.0.%d.%d", i/250, i%250+1))
	}
	hosts = append(hosts, "bmc1.example", "bmc2.example", "2001:db8::1", "2001:db8::2:1", "::ffff:10.0.0.251")
	_, window := Arrange(For("power", "power on"), hosts, func(host string) Machine { return Machine{Subnet: SubnetOf("ipmitool", host)} })
	assert.Equal(t, (20+2)*startsPerSubnet, window)

	_, window = Arrange(LongReadings(), hosts, func(host string) Machine { return Machine{Subnet: host} })
	assert.Equal(t, Reading, window)
}

func TestAFullSubnetHoldsUpNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewQueue(For("power", "power on"))
		var crowd []*Turn
		for range 100 {
			crowd = append(crowd, q.Turn("a", nil))
		}
		begun := func() (n int) {
			q.mu.Lock()
			defer q.mu.Unlock()
			return q.inSubnet["a"]
		}
		assert.Equal(t, Usual, begun(), "a lone subnet has the usual window")

		var others []*Turn
		for i := range Usual {
			others = append(others, q.Turn(fmt.Sprint(i), nil))
			assert.True(t, others[i].Begin(t.Context()))
		}
		for _, turn := range crowd[:Usual] {
			turn.End()
		}
		assert.Equal(t, startsPerSubnet, begun(), "the others fill the usual window")

		crowd[99].End() // it has never begun
		for _, turn := range others {
			turn.End()
		}
		assert.Equal(t, 99-Usual, begun())
	})
}

func TestAFullLimitIsAwaitedOnlyWhileOthersAreUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, began := NewQueue(Pace{}), time.Now()
		slow, refused := q.Turn("", nil), q.Turn("", nil)
		slow.Accepted()
		time.AfterFunc(time.Hour, func() { slow.Saw(node.CleanWait, true, nil) }) // it needs a person
		for refused.AwaitRoom(t.Context()) {
			assert.Less(t, time.Since(began), 2*time.Hour)
		}
		assert.InDelta(t, time.Hour+Patience, time.Since(began), float64(roomPause))
	})
}

func TestNoMoreNodesOfDriverProgramsThanUsualAreUnderWay(t *testing.T) {
	for _, p := range []Pace{For("power", "power off"), For("power", "power on"), For("provision", "manage")} {
		q := NewQueue(p)
		for range 100 {
			q.Turn(SubnetOf(Programs, "10.0.0.1"), nil)
		}
		assert.Len(t, q.waiting, 100-Usual)
		assert.True(t, q.Turn("10.0.0.0/24", nil).Begin(t.Context()))

		ordered, _ := Arrange(p, []string{Programs, "a"}, func(subnet string) Machine { return Machine{Subnet: subnet} })
		assert.Equal(t, []string{"a", Programs}, ordered)
	}
}

func TestMachinesThatWaitInVainForTheirRamdisksNarrowTheWindow(t *testing.T) {
	for _, c := range []struct {
		stage  node.BootStage
		waits  time.Duration
		places int
	}{{node.BootRamdisk, 30 * time.Minute, Booting / 2}, {node.BootRamdisk, time.Minute, Booting}, {node.BootScript, 30 * time.Minute, Booting}} {
		synctest.Test(t, func(t *testing.T) {
			w := NewWindow(Booting, func() int { return 1 })
			for range Booting {
				d := Delivery{Window: w}
				d.Saw(&node.Node{Paused: &node.Intent{Seen: node.Sign{Stage: c.stage}}})
				time.Sleep(c.waits)
				d.End()
			}
			assert.Equal(t, c.places, w.Places(), c)
		})
	}
}
