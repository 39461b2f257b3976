// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ipmi

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/bmctest"
	"ferrite/bmc/ipmi/rmcp"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// enclosure is a simulated chassis, and a client with the real timeouts.
type enclosure struct {
	*sim.Fleet
	t      *testing.T
	client *Client
	driver *bmc.Driver
}

func newEnclosure(t *testing.T, blades int, dual bool, form sim.BridgeFault) enclosure {
	f := fleet(t, func(c *sim.Config) {
		if c.BMCs, c.Blades, c.Dual = blades, blades, dual; form != "" {
			c.BridgeFaults = map[sim.BridgeFault]float64{form: 1}
		}
	})
	e := started(t, patient())
	return enclosure{f, t, e, e.Driver()}
}

func blade(f *sim.Fleet, i int) *node.Node {
	n := at(f.Addr(i))
	maps.Copy(n.DriverInfo, f.Bridging(i))
	return n
}

func (c enclosure) node(i int) *node.Node { return blade(c.Fleet, i) }

type polled struct {
	state node.PowerState
	err   error
	took  time.Duration
}

type pollSink struct {
	began time.Time
	done  chan polled
}

func (s pollSink) PowerPolled(state node.PowerState, err error) {
	s.done <- polled{state, err, time.Since(s.began)}
}

// poll begins a reading of the power sync.
func (c enclosure) poll(n *node.Node) chan polled {
	h, err := c.driver.Poller.Prepare(n)
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(h.Close)
	s := pollSink{time.Now(), make(chan polled, 1)}
	h.Poll(s)
	return s.done
}

// commandsOf returns the commands of a BMC whose names begin with a prefix.
func commandsOf(b *sim.BMC, prefix string) []sim.Command {
	return slices.DeleteFunc(b.Commands(), func(c sim.Command) bool { return !strings.HasPrefix(c.Name, prefix) })
}

// untouched fails the test if the chassis controller has been asked anything but to relay and to keep a session.
func (c enclosure) untouched() {
	c.t.Helper()
	for _, cmd := range c.Controller(0).Commands() {
		if !slices.Contains([]string{"send message", "set session privilege level", "close session"}, cmd.Name) {
			c.t.Errorf("the chassis controller has executed %q", cmd.Name)
		}
	}
	if n := c.Controller(0).Polls(); n > 0 {
		c.t.Errorf("the chassis controller was asked for its own power %d times", n)
	}
}

// eachForm runs a test with single and dual bridging, for each form of answer.
func eachForm(t *testing.T, forms []sim.BridgeFault, blades int, test func(*testing.T, enclosure)) {
	for _, form := range forms {
		for _, dual := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s dual=%t", form, dual), func(t *testing.T) {
				onFakeClock(t, func(t *testing.T) { test(t, newEnclosure(t, blades, dual, form)) })
			})
		}
	}
}

// answerForms are the ways in which a healthy chassis answers.
var answerForms = []sim.BridgeFault{"", sim.BridgeEmbedded, sim.BridgeWrapped, sim.BridgeAnonymous, sim.BridgeOvertaking, sim.BridgeRepeated}

func TestBladeConformance(t *testing.T) {
	for _, dual := range []bool{false, true} {
		bmctest.RunIn(t, onFakeClock, func(t *testing.T) bmctest.Harness {
			f, e := fleet(t, func(c *sim.Config) { c.Blades, c.Dual = 2, dual }), started(t, quick())
			b, bad := f.BMC(3), blade(f, 3)
			delete(bad.DriverInfo, keyTargetAddress)
			return bmctest.Harness{
				Driver: e.Driver(), Node: blade(f, 3), Bad: bad, On: b.Power, SetOn: b.SetPower,
				Mutations: func() int { return mutations(b) }, Silence: func() { b.SetDead(true) },
			}
		})
	}
}

func TestEveryCommandReachesOnlyItsBlade(t *testing.T) {
	eachForm(t, answerForms, 3, func(t *testing.T, c enclosure) {
		ctx, d, n, b, p := t.Context(), c.driver, c.node(1), c.BMC(1), bmctest.Permit{}
		b.LogEvent(0x02, [13]byte{4: 0x20, 6: 4, 7: 1, 8: 5, 9: 1})
		must := func(what string, err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("%s: %v", what, err)
			}
		}
		must("boot device", bmctest.ErrorOf(d.Boot.SetBootDevice(ctx, n, "pxe", true, p)))
		for _, a := range []bmc.Action{bmc.On, bmc.Reset, bmc.NMI, bmc.SoftOff, bmc.Off, bmc.On} {
			must(string(a), d.Power.SetPower(ctx, n, a, p))
		}
		must("identify", d.Light.Identify(ctx, n, -1, p))
		if device, _ := b.BootDevice(); device != "pxe" || !b.Light() || len(commandsOf(b, "chassis control")) != 6 {
			t.Errorf("the blade boots from %q, its light is %t, and it has executed %v", device, b.Light(), b.Commands())
		}
		if got := <-c.poll(n); got.state != node.PowerOn {
			t.Errorf("the sync read %+v", got)
		}
		must("BMC reset", d.Restarter.ResetBMC(ctx, n, true, p))
		if got, err := d.Raw.SendRaw(ctx, n, []byte{rmcp.NetApp, 0x04}, p); err != nil || !slices.Equal(got, []byte{0x55, 0}) || len(commandsOf(b, "cold reset")) != 1 {
			t.Errorf("the self test gave % x, %v, after %v", got, err, b.Commands())
		}
		if plate, err := d.Nameplate.Nameplate(ctx, n); err != nil || plate.Serial != "SIM-1" {
			t.Errorf("the nameplate is %+v, %v", plate, err)
		}
		if log, err := d.Events.Events(ctx, n, 0); err != nil || len(log.All) != 1 {
			t.Errorf("the event log is %+v, %v", log, err)
		}
		must("clear", d.Events.ClearEvents(ctx, n, p))
		if log, err := d.Events.Events(ctx, n, 0); err != nil || len(log.All) != 0 {
			t.Errorf("the cleared event log is %+v, %v", log, err)
		}
		c.untouched()
		for _, other := range []*sim.BMC{c.BMC(0), c.BMC(2)} {
			if len(other.Commands()) > 0 || other.Polls() > 0 {
				t.Errorf("a neighbour has executed %v and %d readings", other.Commands(), other.Polls())
			}
		}
	})
}

// More sensors than there are sequence numbers, so that a repeated answer would meet a later request.
func TestEachBladeHasItsOwnSensors(t *testing.T) {
	slow.Costly(t)
	eachForm(t, append(answerForms, sim.BridgeLossy, sim.BridgeBusy), 2, func(t *testing.T, c enclosure) {
		plain := fleet(t, nil)
		for i, count := range []int{150, 3} {
			var all []sim.Sensor
			for k := range count {
				s := sim.StandardSensors()[0]
				s.Name, s.Number, s.Raw = fmt.Sprint("T", i, "-", k), byte(k), byte(k+i)
				all = append(all, s)
			}
			plain.BMC(i).SetSensors(all)
			all[0].Owner = 0x82 // the first blade itself, or a neighbour of the second
			if c.Bridging(i)[keyBridging] == "dual" {
				all[0].Owner = []byte{0x72, 0x82}[i]
			}
			c.BMC(i).SetSensors(all)
			c.BMC(i).SetLatency(31500 * time.Microsecond) // 64 requests take as long as a repetition
			want, err := c.driver.Sensors.Sensors(t.Context(), at(plain.Addr(i)))
			if err != nil {
				t.Fatal(err)
			}
			got, err := c.driver.Sensors.Sensors(t.Context(), c.node(i))
			if err != nil || len(got.All) != count || !reflect.DeepEqual(got.All[i:], want.All[i:]) {
				t.Fatalf("blade %d has %d sensors, %v: wanted those of a BMC\n%+v\n%+v", i, len(got.All), err, got, want)
			}
			if got.All[0].Known != (i == 0) {
				t.Errorf("the first sensor of blade %d is %+v", i, got.All[0])
			}
		}
		c.untouched()
	})
}

// Blade 0 is on and answers too late, under the controller's address. Whenever that is, nobody else may be seen on.
func TestALateAnswerIsNobodysAnswer(t *testing.T) {
	slow.Costly(t)
	for _, late := range []time.Duration{1500 * time.Millisecond, 9 * time.Second, 25 * time.Second, 50 * time.Second} {
		eachForm(t, []sim.BridgeFault{sim.BridgeRepeated, sim.BridgeEmbedded}, 2, func(t *testing.T, c enclosure) {
			c.BMC(0).SetPower(true)
			c.BMC(0).SetLatency(late)
			c.Controller(0).SetLatency(20 * time.Millisecond)
			c.BMC(1).SetLatency(100 * time.Millisecond)
			others := []*node.Node{c.node(1), c.node(1), at(c.Addr(0))}
			for i, end := 0, time.Now().Add(3*time.Minute); time.Now().Before(end); i++ {
				if i%50 == 0 {
					c.poll(c.node(0))
				}
				if got := <-c.poll(others[i%3]); got.state != node.PowerOff {
					t.Fatalf("with a neighbour that takes %s, reading %d gave %+v", late, i, got)
				}
			}
		})
	}
}

func TestASlowBladeIsRead(t *testing.T) {
	eachForm(t, answerForms, 2, func(t *testing.T, c enclosure) {
		c.BMC(0).SetPower(true)
		c.BMC(0).SetLatency(3 * time.Second)
		for _, got := range []polled{<-c.poll(c.node(0)), <-c.poll(c.node(0))} {
			if got.state != node.PowerOn || got.took > 3100*time.Millisecond {
				t.Errorf("read %+v: wanted the answer to the first try", got)
			}
		}
	})
}

func TestBadBladesDoNotFailTheirNeighbours(t *testing.T) {
	const hung, absent, blades = 6, 2, 16
	eachForm(t, []sim.BridgeFault{"", sim.BridgeEmbedded}, blades, func(t *testing.T, c enclosure) {
		for i := range hung {
			c.BMC(i).SetDead(true)
			go func() { _, _ = c.driver.Power.PowerState(t.Context(), c.node(i)) }() // a user who waits for it, too
		}
		for i := hung; i < hung+absent; i++ {
			_ = c.BMC(i).SetBridgeFault(sim.BridgeAbsent)
		}
		var polls []chan polled
		for i := range blades {
			c.BMC(i).SetPower(i%2 == 0)
			polls = append(polls, c.poll(c.node(i)))
		}
		time.Sleep(20 * time.Second) // each has had its first try
		began := time.Now()
		if err := c.driver.Power.SetPower(t.Context(), c.node(blades-1), bmc.On, bmctest.Permit{}); err != nil || time.Since(began) > 5*time.Second {
			t.Errorf("a healthy blade was switched after %s: %v", time.Since(began), err)
		}
		for i, poll := range polls {
			got, want := <-poll, "the blade does not answer"
			if i >= hung {
				want = "NAK on write"
			}
			switch {
			case i >= hung+absent:
				if got.err != nil || got.state == node.PowerOn != (i%2 == 0) || got.took > 2*hung*1200*time.Millisecond {
					t.Errorf("healthy blade %d gave %+v: wanted its state after one try of each hung one", i, got)
				}
			case !bmc.Reached(got.err) || bmc.Denied(got.err) || !strings.Contains(got.err.Error(), want):
				t.Errorf("blade %d gave %+v: wanted %q", i, got, want)
			case !strings.Contains(got.err.Error(), fmt.Sprintf("%#x on channel", 0x82+2*i)):
				t.Errorf("the error of blade %d does not name it: %v", i, got.err)
			}
		}
		if n := c.Sessions(); n != 1 {
			t.Errorf("the controller has %d sessions", n)
		}
		c.untouched()
	})
}

// Blades that hang use up sequence numbers all the time.
func TestOneBladeAmongHungOnesIsReadForHours(t *testing.T) {
	slow.Costly(t)
	for _, blades := range []int{2, 5, 16} {
		eachForm(t, []sim.BridgeFault{sim.BridgeAnonymous}, blades, func(t *testing.T, c enclosure) {
			for i := 1; i < blades; i++ {
				c.BMC(i).SetDead(true)
				go func() {
					for t.Context().Err() == nil {
						select {
						case <-c.poll(c.node(i)):
							ctxtime.Sleep(t.Context(), 40*time.Second)
						case <-t.Context().Done():
						}
					}
				}()
			}
			for range 20 {
				time.Sleep(5 * time.Minute)
				if got := <-c.poll(c.node(0)); got.err != nil || got.took > 25*time.Second {
					t.Fatalf("among %d blades it gave %+v", blades, got)
				}
				if _, err := c.driver.Sensors.Sensors(t.Context(), c.node(0)); err != nil {
					t.Fatalf("among %d blades its sensors gave %v", blades, err)
				}
			}
		})
	}
}

func TestABusyBladeGivesUpItsTurn(t *testing.T) {
	eachForm(t, []sim.BridgeFault{""}, 2, func(t *testing.T, c enclosure) {
		c.BMC(0).SetReactions(append(slices.Repeat([]sim.Reaction{sim.IsBusy}, 50), sim.Obeys)...)
		switched := make(chan error)
		go func() { switched <- c.driver.Power.SetPower(t.Context(), c.node(0), bmc.On, bmctest.Permit{}) }()
		time.Sleep(time.Second)
		if got := <-c.poll(c.node(1)); got.err != nil || got.took > 0 || c.BMC(0).Power() {
			t.Errorf("the neighbour gave %+v: wanted an answer while the blade is busy", got)
		}
		if err := <-switched; err != nil || !c.BMC(0).Power() {
			t.Errorf("the blade was not switched on: %v", err)
		}
	})
}

func TestAcceptedIsNotDone(t *testing.T) {
	for name, x := range map[string]struct {
		spoil    func(*sim.BMC)
		executed int
		unknown  bool
	}{
		"hung":        {func(b *sim.BMC) { b.SetDead(true) }, 0, true},
		"answer lost": {func(b *sim.BMC) { b.SetLoseReplies(true) }, 1, true},
		"bus error":   {func(b *sim.BMC) { _ = b.SetBridgeFault(sim.BridgeTimeout) }, 1, true},
		"bus busy":    {func(b *sim.BMC) { _ = b.SetBridgeFault(sim.BridgeBusy) }, 0, false},
		"absent":      {func(b *sim.BMC) { _ = b.SetBridgeFault(sim.BridgeAbsent) }, 0, false},
	} {
		eachForm(t, []sim.BridgeFault{"", sim.BridgeEmbedded}, 4, func(t *testing.T, c enclosure) {
			for i, once := range []func(*node.Node) error{
				func(n *node.Node) error { return c.driver.Power.SetPower(t.Context(), n, bmc.Reset, bmctest.Permit{}) },
				func(n *node.Node) error { return c.driver.Power.SetPower(t.Context(), n, bmc.NMI, bmctest.Permit{}) },
				func(n *node.Node) error {
					return c.driver.Power.SetPower(t.Context(), n, bmc.SoftOff, bmctest.Permit{})
				},
				func(n *node.Node) error { return c.driver.Restarter.ResetBMC(t.Context(), n, true, bmctest.Permit{}) },
			} {
				c.BMC(i).SetPower(true)
				x.spoil(c.BMC(i))
				var e *bmc.Error
				if err := once(c.node(i)); !asBMC(err, &e) || e.Unknown != x.unknown {
					t.Errorf("%s: command %d gave %v: wanted an error, with an unknown outcome: %t", name, i, err, x.unknown)
				}
				if got, sent := c.BMC(i).Commands(), commandsOf(c.Controller(0), "send message"); len(got) != x.executed || len(sent) != i+1 {
					t.Errorf("%s: command %d was executed as %v, after %d messages in all", name, i, got, len(sent))
				}
			}
		})
	}
}

func TestAChangeIsRepeatedOnlyUnderItsPermit(t *testing.T) {
	eachForm(t, []sim.BridgeFault{sim.BridgeLossy, sim.BridgeBusy}, 2, func(t *testing.T, c enclosure) {
		if err := c.driver.Power.SetPower(t.Context(), c.node(0), bmc.On, bmctest.Permit{}); err != nil || !c.BMC(0).Power() {
			t.Errorf("power on gave %v", err)
		}
		short := permitTill{bmctest.Permit{}, time.Now().Add(time.Millisecond)}
		if err := c.driver.Power.SetPower(t.Context(), c.node(1), bmc.On, short); err == nil || len(commandsOf(c.Controller(0), "send message")) != 3 {
			t.Errorf("under a permit that has ended, it gave %v after %v", err, c.Controller(0).Commands())
		}
	})
}

type permitTill struct {
	bmctest.Permit
	end time.Time
}

func (p permitTill) Live() bool { return time.Now().Before(p.end) }

func TestABladeThatBeginsToHangEndsTheSensorRound(t *testing.T) {
	eachForm(t, []sim.BridgeFault{""}, 1, func(t *testing.T, c enclosure) {
		ctx, n := t.Context(), c.node(0)
		before, err := c.driver.Sensors.Sensors(ctx, n)
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * time.Second)
		c.BMC(0).SetLatency(100 * time.Millisecond)
		time.AfterFunc(250*time.Millisecond, func() { c.BMC(0).SetDead(true) })
		began := time.Now()
		if _, err := c.driver.Sensors.Sensors(ctx, n); !bmc.Reached(err) || time.Since(began) > 20*time.Second {
			t.Errorf("after %s it gave %v: wanted the blade's failure", time.Since(began), err)
		}
		c.BMC(0).SetDead(false)
		if after, err := c.driver.Sensors.Sensors(ctx, n); err != nil || !reflect.DeepEqual(after, before) {
			t.Errorf("afterwards it gave %+v, %v", after, err)
		}
	})
}

func TestAChassisControllerThatFails(t *testing.T) {
	eachForm(t, []sim.BridgeFault{"", sim.BridgeEmbedded}, 3, func(t *testing.T, c enclosure) {
		all := func() (got []polled) {
			for _, poll := range []chan polled{c.poll(c.node(0)), c.poll(c.node(1)), c.poll(c.node(2))} {
				got = append(got, <-poll)
			}
			return got
		}
		all()
		c.Controller(0).SetDead(true) // it forgets the session
		c.Controller(0).SetDead(false)
		if got := all(); slices.ContainsFunc(got, func(p polled) bool { return p.err != nil }) {
			t.Errorf("after its restart the blades gave %+v", got)
		}
		c.Controller(0).SetDead(true)
		for _, got := range all() {
			if got.err == nil || bmc.Reached(got.err) || got.took > 30*time.Second {
				t.Errorf("behind a dead controller a blade gave %+v: wanted a failure of the controller", got)
			}
		}
	})
}

func TestBladesShareSessionAndInterval(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		cfg := patient()
		cfg.MinCommandInterval = 5 * time.Second
		f, e := fleet(t, func(c *sim.Config) { c.Blades = 4 }), started(t, cfg)
		done := make(chan error)
		for i, vendor := range []string{"", "hewlett-packard", "quanta", "supermicro"} {
			n := blade(f, i)
			n.Properties = map[string]any{"vendor": vendor}
			go func() { done <- e.Driver().Power.SetPower(t.Context(), n, bmc.On, bmctest.Permit{}) }()
		}
		for range 4 {
			if err := <-done; err != nil {
				t.Error(err)
			}
		}
		sent := commandsOf(f.Controller(0), "send message")
		for i, c := range sent[1:] {
			if gap := c.Time.Sub(sent[i].Time); gap < cfg.MinCommandInterval || c.Session != sent[0].Session {
				t.Errorf("change %d came after %s, in session %x after %x", i+1, gap, c.Session, sent[0].Session)
			}
		}
	})
}

// Conductors of different groups may own blades of one chassis, and so may two of one group during a takeover.
func TestTwoConductorsAtOneChassis(t *testing.T) {
	eachForm(t, []sim.BridgeFault{sim.BridgeRepeated}, 2, func(t *testing.T, c enclosure) {
		other := c
		other.driver = started(t, patient()).Driver()
		c.BMC(0).SetPower(true)
		c.BMC(0).SetLatency(30 * time.Millisecond)
		for range 100 {
			first, second := c.poll(c.node(0)), other.poll(c.node(1))
			if on, off := <-first, <-second; on.state != node.PowerOn || off.state != node.PowerOff {
				t.Fatalf("they read %+v and %+v", on, off)
			}
		}
	})
}

func TestABladeHasNoConsoleAndSendsNoMessages(t *testing.T) {
	eachForm(t, []sim.BridgeFault{""}, 1, func(t *testing.T, c enclosure) {
		d, n := c.client.ConsoleDriver(), c.node(0)
		_, opened := d.Serial.OpenLine(t.Context(), n, bmctest.Permit{}, nil, true)
		for _, err := range []error{d.Validate(n), d.Console.StartConsole(t.Context(), n, bmctest.Permit{}), opened} {
			if err == nil || !strings.Contains(err.Error(), "has no serial console") {
				t.Errorf("it gave %v", err)
			}
		}
		if _, err := c.driver.Raw.SendRaw(t.Context(), n, []byte{rmcp.NetApp, rmcp.CmdSendMessage, 0x40}, bmctest.Permit{}); err == nil {
			t.Error("a raw Send Message was accepted")
		}
		if n := c.Stats().PacketsIn; n > 0 {
			t.Errorf("the chassis got %d packets", n)
		}
	})
}

// The driver and the rule for shared machines (S15) must agree on which notations name one blade.
func TestOneBladeInAnyNotation(t *testing.T) {
	drivers := node.Drivers{"ipmitool": &Skills}
	machines, routes := map[string]bool{}, map[rmcp.Route]bool{}
	for _, address := range []any{"0x82", "0X82", " 130 ", "0202", 130.0, 130, "0x84"} {
		n := &node.Node{Interfaces: map[string]string{"power": "ipmitool"}, DriverInfo: map[string]any{
			"ipmi_address": "192.0.2.9", keyBridging: "single", keyTargetChannel: "07", keyTargetAddress: address,
		}}
		to, err := parseInfo(n)
		if err != nil || to.why != nil {
			t.Fatalf("%q: %v, %v", address, err, to.why)
		}
		machines[drivers.MachineOf(n)], routes[to.Route] = true, true
	}
	if len(machines) != 2 || len(routes) != 2 {
		t.Errorf("found the machines %v at %v: wanted two", machines, routes)
	}
}

func TestOneRefusalAnswersForAllBlades(t *testing.T) {
	eachForm(t, []sim.BridgeFault{""}, 4, func(t *testing.T, c enclosure) {
		for command := range 2 {
			for i := range 4 {
				n := c.node(i)
				n.DriverInfo["ipmi_password"] = "typo"
				_, err := c.driver.Power.PowerState(bmc.Insist(t.Context()), n)
				var refusal *bmc.Error
				require.ErrorAs(t, err, &refusal)
				require.Equal(t, command+1, refusal.Refused.Times, "blade %d", i)
			}
		}
	})
}

func TestChassisConformance(t *testing.T) {
	bmctest.RunDevice(t, onFakeClock, func(t *testing.T) bmctest.Device {
		c, cfg := newEnclosure(t, 12, false, ""), patient()
		cfg.MinCommandInterval, cfg.AuthBackOff = 5*time.Second, Defaults().AuthBackOff
		device := bmctest.Device{
			Start:          func() *bmc.Driver { return started(t, cfg).Driver() },
			ChangePassword: func() { c.Controller(0).SetPassword("changed") },
			RefusedLogins:  func() int { return int(c.Stats().AuthFailures) },
			Faults:         []func(){func() { c.BMC(0).SetDead(true) }, func() { c.BMC(1).SetBridgeFault(sim.BridgeAbsent) }},
		}
		for i := range 12 {
			c.BMC(i).SetPower(true)
			device.Nodes = append(device.Nodes, c.node(i))
		}
		return device
	})
}
