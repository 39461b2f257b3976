// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package actors

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
	"ferrite/node/inventory"
)

func TestASlowAttachLeavesNoCardInTheTenantsNetwork(t *testing.T) {
	inBay(t, func(r *bay) {
		r.deploy()
		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Plug, Delay: 35 * time.Second})
		_, err := r.do(r.id, r.attach(1))
		r.flow("deleted", node.Available)
		time.Sleep(time.Minute)
		require.Empty(r.t, r.sw.Networks())
		require.NoError(r.t, err)
	})
}

func TestASlowUnplugDoesNotCutTheNewServerOff(t *testing.T) {
	inBay(t, func(r *bay) {
		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Unplug, SwitchPort: "s/0", Delay: 58 * time.Second})
		began := time.Now()
		r.deploy()
		require.Less(r.t, time.Since(began), 2*time.Minute, "the answer ends the wait")
		time.Sleep(time.Minute)
		require.Equal(r.t, "tenant", r.in(0))
	})
}

func TestAFailedCleanUpIsRepeatedAndKeepsTheMachineOff(t *testing.T) {
	inBay(t, func(r *bay) {
		r.deploy()
		recovers := r.refuse("DELETE ports/{id}")
		r.flow("rebuild", node.DeployFailed)
		time.Sleep(time.Hour)
		r.ends(node.DeployFailed)
		r.booted()
		_, err := r.do(r.id, node.SetPower{Target: node.Rebooting})
		time.Sleep(time.Minute)
		require.Empty(r.t, r.booted())
		require.Equal(r.t, node.Conflict, refusalKind(r.t, err))
		require.Regexp(r.t, "DELETE /ports/.* 503.*network_interface to noop", err.Error())
		_, err = r.do(r.id, node.DeleteNode{})
		require.Error(r.t, err)

		r.restart()
		recovers()
		time.Sleep(cleanUpMost + time.Minute)
		require.Empty(r.t, r.sw.Networks())
		require.False(r.t, r.open().Open())
		require.Contains(r.t, r.node().LastError, "Failed to rebuild")
		history := strings.Join(r.history(r.id), "\n")
		require.Equal(r.t, 1, strings.Count(history, "Failed to clean up"))
		require.Contains(r.t, history, "The clean-up has succeeded")
	})
}

// TestNoWriteOvertakesOneWhoseAnswerWasLost loses the answer to each operation of a machine's life in turn, while the switch is slow.
func TestNoWriteOvertakesOneWhoseAnswerWasLost(t *testing.T) {
	slow.Costly(t)
	const slow = 4 * time.Minute
	for name, lose := range map[string]func(r *bay, arrived func(simcloud.Call) bool){
		"broken connection": func(r *bay, arrived func(simcloud.Call) bool) {
			r.cloud.Inject(simcloud.Fault{Match: arrived, Late: atOnce()})
		},
		"a proxy's 503": func(r *bay, arrived func(simcloud.Call) bool) {
			r.cloud.Inject(simcloud.Fault{Match: arrived, Late: atOnce(), Status: http.StatusServiceUnavailable})
		},
		"takeover": func(r *bay, arrived func(simcloud.Call) bool) {
			r.cloud.Before(func(_ context.Context, c simcloud.Call) bool { r.crash.CompareAndSwap(false, arrived(c)); return true })
		},
	} {
		for at, hit := int32(1), true; hit; at++ {
			t.Run(fmt.Sprint(name, " at write ", at), func(t *testing.T) {
				inBay(t, func(r *bay) {
					var writes atomic.Int32
					lose(r, func(c simcloud.Call) bool {
						if !c.Write() || writes.Add(1) != at {
							return false
						}
						time.AfterFunc(time.Second, r.sw.Inject(simcloud.SwitchFault{Delay: slow}))
						return true
					})
					r.live()
					hit = writes.Load() >= at
				})
			})
			hit = hit && !t.Failed()
		}
	}
}

// live deploys the node, attaches, changes and detaches a second VIF, and undeploys the node.
func (r *bay) live() {
	r.deploy()
	r.ask(r.attach(1))
	require.Equal(r.t, "second", r.in(1))

	r.ask(node.SetMaintenance{On: true})
	card := *r.card(1)
	card.Address = "52:54:00:00:00:ff"
	r.ask(inventory.UpdatePort{Want: &card, Changed: []string{"address"}})
	r.ask(node.SetMaintenance{})
	vif, _ := r.cloud.Port(r.vifs[1])
	require.Equal(r.t, []string{"tenant", "second", card.Address}, []string{r.in(0), r.in(1), vif.MAC})

	r.ask(r.detach(1))
	require.Empty(r.t, r.in(1))
	r.flow("deleted", node.Available)
	require.Empty(r.t, r.sw.Networks())
	require.False(r.t, r.open().Open())
}

func TestAReleasedOperationLeavesItsWriteInTheRecord(t *testing.T) { // S13
	inBay(t, func(r *bay) {
		r.flow("manage", node.Manageable)
		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Plug, Delay: 4 * time.Minute})
		r.must(r.id, node.SetProvision{Verb: "clean", CleanSteps: []node.StepSpec{{Interface: "deploy", Step: "burnin_cpu"}}})
		time.Sleep(10 * time.Second)
		require.NoError(r.t, <-r.release(r.id))
		require.NotEmpty(r.t, r.open().Write)

		r.must(r.id, node.SetMaintenance{On: true})
		for _, m := range []node.Msg{node.DeleteNode{}, inventory.DeletePort{UUID: r.card(1).UUID}} {
			_, err := r.do(r.id, m)
			require.ErrorContains(r.t, err, "neutron.switch_timeout")
		}
		r.must(r.id, node.SetMaintenance{})
		r.restart()
		r.flow("manage", node.Manageable)
		r.flow("provide", node.Available) // without cleaning
		require.Len(r.t, r.cloud.Ports(), len(r.vifs))
		time.Sleep(5 * time.Minute)
		require.Empty(r.t, r.sw.Networks())
	})
}

func TestAFlowThatEndsBeforeItsWriteLeavesTheNodeUnlocked(t *testing.T) {
	inBay(t, func(r *bay) {
		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Plug, Delay: 4 * time.Minute, Times: 2})
		r.cloud.Inject(simcloud.Fault{Route: "POST ports", Late: atOnce(), Status: http.StatusGatewayTimeout, Times: 2})
		began := time.Now()
		require.Contains(r.t, r.flow("active", node.DeployFailed).LastError, "the switch may still be working")
		require.Less(r.t, time.Since(began), 6*time.Minute)
		require.NotEmpty(r.t, r.open().Write)
		r.flow("deleted", node.Available)
		require.Empty(r.t, r.sw.Networks())
	})
}

func TestAPowerOnCleansUpFirstOnceNeutronHasRecovered(t *testing.T) {
	inBay(t, func(r *bay) {
		r.leaveInOurNetwork()()
		r.must(r.id, node.SetPower{Target: node.PowerOn})
		r.ends(node.DeployFailed)
		require.Equal(r.t, []string{"disk in "}, r.booted())
	})
}

func TestThePowerSyncStartsNoMachineInOurNetwork(t *testing.T) {
	slow.Costly(t)
	inBay(t, func(r *bay) {
		r.leaveInOurNetwork()
		r.rewrite(func(n *node.Node) { n.PowerState = node.PowerOn })
		time.Sleep(3 * time.Hour)
		require.Empty(r.t, r.booted())
		require.Equal(r.t, node.PowerOff, r.node().PowerState)
	})
}

func TestAFlowThatWaitsIsNotRebootedIntoTheTenantsSystem(t *testing.T) {
	inBay(t, func(r *bay) {
		r.must(r.id, node.SetProvision{Verb: "active"})
		r.awaitAgent()
		r.must(r.id, node.SetPower{Target: node.Rebooting})
		r.ends(node.Active)
		require.Equal(r.t, []string{"pxe in ours", "pxe in ours", "disk in tenant"}, r.booted(), "the disk may have an earlier system")

		r.must(r.id, node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{{Interface: "deploy", Step: "burnin_cpu"}, {Interface: "power", Step: "reboot"}}})
		r.awaitAgent()
		_, err := r.do(r.id, node.SetPower{Target: node.Rebooting})
		require.ErrorContains(r.t, err, "would start in the agent's network")
		r.ends(node.Active)
		require.Equal(r.t, []string{"pxe in ours", "pxe in ours", "disk in tenant"}, r.booted())
	})
}

func TestARebootKeepsTheBootDeviceThatAnUncheckedFlowNeedsToSee(t *testing.T) { // H1, L6
	inBay(t, func(r *bay) {
		r.must(r.id, node.SetProvision{Verb: "active"})
		r.awaitAgent()
		r.doubts.restarted.Store(uint64(r.node().Rev) + 1)
		_, err := r.do(r.id, node.SetPower{Target: node.Rebooting})
		require.ErrorContains(t, err, "would start in the agent's network")
	})
}

func TestAMachineThatWasStartedDuringAHoldIsSwitchedOffAgain(t *testing.T) { // H4
	inBay(t, func(r *bay) {
		r.deploy()
		r.m.check = func(*node.Node, bmc.Action) { r.doubts.doubt.Store(true); r.m.check = r.noteBoot } // with the power-off
		r.must(r.id, node.SetProvision{Verb: "rebuild"})
		r.until("the hold", func(n *node.Node) bool { return n.ProvisionState == node.DeployHold })
		r.must(r.id, node.SetPower{Target: node.PowerOn})
		r.until("the start", func(n *node.Node) bool { return n.Intent == nil })
		require.Equal(t, []string{"disk in tenant"}, r.booted())

		r.doubts.doubt.Store(false)
		r.flow("unhold", node.Active)
		require.Equal(t, []string{"pxe in ours", "disk in tenant"}, r.booted())
	})
}

func TestAFlowThatIsHeldInACallToNeutronKeepsTheMachineOff(t *testing.T) { // H4, S18
	inBay(t, func(r *bay) {
		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Plug, Delay: time.Minute})
		r.must(r.id, node.SetProvision{Verb: "active"})
		time.Sleep(30 * time.Second)
		r.doubts.doubt.Store(true)
		r.restart()
		r.until("the hold", func(n *node.Node) bool { return n.ProvisionState == node.DeployHold })
		_, err := r.do(r.id, node.SetPower{Target: node.PowerOn})
		require.ErrorContains(t, err, "would start in the agent's network")
	})
}

func TestAVIFThatIsAttachedDuringAServiceIsBoundAtItsEnd(t *testing.T) { // H6
	for _, withAgent := range []bool{false, true} {
		inBay(t, func(r *bay) {
			r.deploy()
			r.must(r.id, node.SetProvision{Verb: "service", DisableRamdisk: !withAgent, ServiceSteps: []node.StepSpec{{Interface: "deploy", Step: "hold"}}})
			r.until("the hold", func(n *node.Node) bool { return n.ProvisionState == node.ServiceHold })
			r.must(r.id, r.attach(1))
			require.Equal(t, !withAgent, r.in(1) == "second", "an agent must stay out of the tenant's networks")
			r.flow("abort", node.Active)
			require.Equal(t, []string{"tenant", "second"}, []string{r.in(0), r.in(1)})
		})
	}
}

func TestThePortsThatAnOlderConductorHasLeftAreRemoved(t *testing.T) {
	inBay(t, func(r *bay) {
		recovers := r.leaveInOurNetwork()
		r.rewrite(func(n *node.Node) { n.OpenCleanUp = nil })
		_, err := r.do(r.id, node.SetPower{Target: node.PowerOn})
		require.Error(r.t, err)
		r.ends(node.DeployFailed)
		r.rewrite(func(n *node.Node) { n.OpenCleanUp = nil })
		recovers()
		time.Sleep(time.Minute)
		require.Empty(r.t, r.sw.Networks())
	})
}

func TestAnOperatorGivesACleanUpUpWithAnotherInterface(t *testing.T) {
	inBay(t, func(r *bay) {
		r.leaveInOurNetwork()
		r.must(r.id, node.SetMaintenance{On: true})
		n := r.node().Clone()
		n.Interfaces = map[string]string{"network": "noop"}
		r.must(r.id, node.UpdateNode{Want: n, Base: n.Outer, Changed: []string{"network_interface"}})
		require.False(r.t, r.open().Open())
		require.Contains(r.t, strings.Join(r.history(r.id), "\n"), "check the switch ports")
		r.must(r.id, node.SetPower{Target: node.PowerOn})
	})
}

func TestAnUndoIsRepeatedUnlessTheVIFIsAttachedAgain(t *testing.T) {
	for _, want := range []string{"", "second"} {
		inBay(t, func(r *bay) {
			r.deploy()
			recovers := r.cloud.Inject(simcloud.Fault{
				Service: simcloud.Neutron, Status: http.StatusServiceUnavailable, Times: simcloud.Always, Match: func(simcloud.Call) bool { return r.in(1) != "" },
			})
			_, _ = r.do(r.id, r.attach(1))
			time.Sleep(20 * time.Minute)
			r.ends(node.Active)
			require.Equal(r.t, r.vifs[1:], r.open().VIFs)
			if recovers(); want != "" {
				r.ask(r.attach(1))
			}
			time.Sleep(cleanUpMost + time.Minute)
			require.Equal(r.t, want, r.in(1))
			require.Equal(r.t, want != "", r.card(1).VIF() != "")
			require.False(r.t, r.open().Open())
		})
	}
}

func TestAServiceRenewsTheBindingsOfARunningInstance(t *testing.T) {
	reattach := node.StepSpec{Interface: "network", Step: node.StepReattach}
	inBay(t, func(r *bay) {
		r.deploy()
		r.cloud.DeletePort(r.cloud.AddPort(simcloud.Port{NetworkID: r.networks["second"], Host: "another", Profile: r.cloud.Ports(simcloud.Port.Bound)[0].Profile}).ID)
		require.Empty(r.t, r.in(0), "the switch has lost its configuration")

		r.must(r.id, node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{reattach}})
		r.ends(node.Active)
		require.Equal(r.t, "tenant", r.in(0))
		require.Empty(r.t, r.booted())

		r.must(r.id, node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{reattach, {Interface: "deploy", Step: "burnin_cpu"}}})
		r.ends(node.Active)
		require.Equal(r.t, []string{"pxe in ours", "disk in tenant"}, r.booted())
		require.Len(r.t, r.sw.History("s/0"), 10, "the agent was never in the tenant's network")

		for _, m := range []node.SetProvision{
			{Verb: "rebuild", DeploySteps: []node.StepSpec{{Interface: "network", Step: node.StepReattach, Priority: 90}}},
			{Verb: "service", ServiceSteps: []node.StepSpec{{Interface: "network", Step: "leave_all_networks"}}},
		} {
			_, err := r.do(r.id, m)
			require.ErrorContains(r.t, err, "the only such step is reattach_networking")
		}

		r.must(r.id, r.attach(1))
		r.cloud.DeletePort(r.vifs[1])
		r.must(r.id, node.SetProvision{Verb: "service", ServiceSteps: []node.StepSpec{reattach}})
		require.Contains(r.t, r.ends(node.ServiceFailed).LastError, "no binding was changed")
		require.Equal(r.t, "tenant", r.in(0))
	})
}

func TestADeletionTakesTheMachineOutOfTheAgentsNetwork(t *testing.T) { // H4, S18
	duringADeployment := func(test func(r *bay)) {
		inBay(t, func(r *bay) {
			r.must(r.id, node.SetProvision{Verb: "active"})
			r.awaitAgent()
			require.Equal(r.t, "ours", r.in(0))
			test(r)
		})
	}
	duringADeployment(func(r *bay) {
		_, err := r.do(r.id, node.DeleteNode{})
		require.Error(r.t, err)
		require.Equal(r.t, "ours", r.in(0), "a refused deletion has changed the switch")

		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Unplug, Delay: 20 * time.Second})
		r.must(r.id, node.SetMaintenance{On: true})
		r.must(r.id, node.DeleteNode{})
		require.Nil(r.t, r.node())
		require.Empty(r.t, r.sw.Networks())
		require.Len(r.t, r.cloud.Ports(), len(r.vifs))
		require.Equal(r.t, []string{"pxe in ours"}, r.booted())
		require.Equal(r.t, node.PowerOn, r.m.power, "the deletion has switched the machine")
	})
	for _, obstacle := range []func(*bay){
		func(r *bay) { r.refuse("GET ports") },
		func(r *bay) { r.doubts.doubt.Store(true) }, // L6
	} {
		duringADeployment(func(r *bay) {
			r.must(r.id, node.SetMaintenance{On: true})
			obstacle(r)
			_, err := r.do(r.id, node.DeleteNode{})
			require.ErrorIs(r.t, err, node.ErrNotCleanedUp)
			require.Equal(r.t, "ours", r.in(0))
		})
	}
	duringADeployment(func(r *bay) { // Neutron is gone for good, and the refusal's advice leads through.
		r.must(r.id, node.SetMaintenance{On: true})
		r.refuse("GET ports")
		_, err := r.do(r.id, node.DeleteNode{})
		require.ErrorContains(r.t, err, "abort its work first")
		require.ErrorContains(r.t, err, "network_interface to noop")

		_, err = r.f.Do(r.t.Context(), r.id, node.Meta{}, node.SetProvision{Verb: "abort"})
		require.NoError(r.t, err)
		r.ends(node.DeployFailed)
		want := r.node().Clone()
		want.Interfaces = map[string]string{"network": "noop"}
		r.must(r.id, node.UpdateNode{Base: want.Outer, Want: want, Changed: []string{"network_interface"}})
		r.must(r.id, node.DeleteNode{})
		require.Nil(r.t, r.node())
	})
	duringADeployment(func(r *bay) { // No answer comes for the removal, and the paused flow commits nothing that would end the wait.
		r.sw.Inject(simcloud.SwitchFault{Action: simcloud.Unplug, Delay: 4 * time.Minute})
		r.must(r.id, node.SetMaintenance{On: true})
		go func() { _, _ = r.do(r.id, node.DeleteNode{}) }()
		time.Sleep(10 * time.Second)
		r.restart()
		deletes := func() bool {
			_, err := r.do(r.id, node.DeleteNode{})
			return err == nil
		}
		for began := time.Now(); !deletes(); time.Sleep(10 * time.Second) {
			require.Less(r.t, time.Since(began), 15*time.Minute, "%+v", r.open())
		}
		require.Empty(r.t, r.sw.Networks())
	})
}
