// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// guardFaults are the ways in which a BMC reports its tasks. Their number and that of the vendors have no common divisor.
var guardFaults = []simredfish.Fault{
	"", simredfish.TaskToJob, simredfish.TaskLate, simredfish.TaskFlickers, simredfish.TaskInterrupted, simredfish.TaskVanishes, simredfish.WritesInBoot,
	simredfish.AsksReboot, simredfish.AsksRestart, simredfish.NoTask, simredfish.SlowBoot,
	simredfish.WritesWhileOff, simredfish.WritesLate, simredfish.WritesShowingOn, simredfish.NeedsOff, simredfish.SlowToReady,
}

var firstOffFault = slices.Index(guardFaults, simredfish.WritesWhileOff)

// guardWalk sends random requests to one node.
type guardWalk struct {
	*guardRig
	random  *rand.Rand
	i       int
	id      string
	updates int
}

// send ignores the answer: most requests are refused most of the time.
func (w *guardWalk) send(method, path, body string) {
	q, _ := http.NewRequest(method, w.c.apiURL+"/v1/nodes/"+w.id+path, strings.NewReader(body))
	q.Header.Set("X-OpenStack-Ironic-API-Version", "latest")
	if a, err := http.DefaultClient.Do(q); err == nil {
		a.Body.Close()
	}
}

func (w *guardWalk) pick(choices ...string) string { return choices[w.random.IntN(len(choices))] }

// startFlow asks for a flow that updates firmware and then cuts the power, or for a move towards one.
func (w *guardWalk) startFlow(n *node.Node) {
	w.updates++
	update := updateStep(w.pick("bios", "bios", "bmc"), strconv.Itoa(w.updates))
	switch w.random.IntN(5) {
	case 1, 2: // they may share a reboot
		update = strings.Replace(update, `}]`, fmt.Sprintf(`},{"component":"nic:NIC.1","url":"nfs://h/nic-%d.bin","version":"%[1]d"}]`, w.updates), 1)
	case 0:
		update = fmt.Sprintf(`{"interface":"management","step":"update_firmware","args":{"firmware_images":[{"url":"nfs://h/bios-%d.bin"}]}}`, w.updates)
	}
	if !strings.Contains(update, `"bmc"`) && w.random.IntN(3) == 0 {
		update = strings.Replace(update, `"url"`, `"shut_down_first":true,"url"`, 1)
	}
	steps := fmt.Sprintf(`[%s,{"interface":"power","step":%q}],"disable_ramdisk":%s`, update, w.pick("reboot", "power_off"), w.pick("true", "false"))
	deploySteps := `[` + strings.TrimSuffix(updateStep("bios", strconv.Itoa(w.updates)), "}") + `,"priority":` + w.pick("70", "110") + `}]`
	target := `"manage"`
	switch n.ProvisionState { // the others go back to manageable, or are left by an abort
	case node.Manageable:
		if target = `"provide"`; w.i%3 == 0 {
			target = `"clean","clean_steps":` + steps
		}
	case node.Available, node.DeployFailed:
		w.send("PATCH", "", fmt.Sprintf(`[{"op":"add","path":"/instance_info","value":{"image_source":%q,"image_checksum":%q}}]`, w.url, w.sum))
		if target = `"active"`; w.i%3 == 1 {
			target += `,"deploy_steps":` + deploySteps
		}
	case node.Active, node.ServiceFailed:
		if target = `"service","service_steps":` + steps; w.i%3 == 1 && n.ProvisionState == node.Active {
			target = `"rebuild","deploy_steps":` + deploySteps
		}
	}
	w.send("PUT", "/states/provision", `{"target":`+target+`}`)
}

func (w *guardWalk) act() {
	n, _ := w.c.store.Node(w.id)
	t, kept := n.KeptBMCTask()
	switch luck := w.random.IntN(20); {
	case n.Intent != nil && luck == 0 && w.random.IntN(3) == 0:
		ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond) // the release goes on without its caller
		defer cancel()
		_, _ = w.c.fleet.Do(ctx, w.id, node.Meta{}, node.Release{Op: n.Intent.ID})
	case n.Intent != nil: // a request would only wait for the lock
	case n.Paused == nil && !n.Maintenance && luck < 14:
		w.startFlow(n)
	case n.Paused != nil && luck == 0:
		w.send("PUT", "/states/provision", `{"target":"`+w.pick("abort", "abort", "unhold", "deleted")+`"}`)
	case n.Maintenance && luck < 8 && (!kept || t.Path != ""): // with an unknown task, that is the operator's word that nothing is written
		w.send("DELETE", "/maintenance", "")
	case n.Paused == nil && luck < 11:
		w.startFlow(n)
	case n.BMCBusy() != "" && luck == 19:
		w.send("POST", "/vendor_passthru/bmc_reset", `{}`)
	case n.Paused == nil || n.BMCBusy() != "":
		w.send("PUT", "/states/power", `{"target":"`+w.pick("power off", "rebooting", "soft rebooting", "power on")+`"}`)
	}
}

// No flow, request, abort, release or takeover destroys a board, however its BMC reports tasks.
func TestNoBoardIsDestroyed(t *testing.T) { // S17
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		const rounds = 3
		machines, moves := slow.Size(22, 16), slow.Size(50, 25)
		r := newGuardRig(t, machines, "")
		var walks []*guardWalk
		for i := range machines {
			name := fmt.Sprint("m", i)
			r.enroll(name, i, []string{"fake", "direct"}[i%2])
			w := &guardWalk{guardRig: r, random: rand.New(rand.NewPCG(1, uint64(i))), i: i, id: r.record(name).UUID}
			r.want(201, "POST", "ports", fmt.Sprintf(`{"node_uuid":%q,"address":%q}`, w.id, r.bmcs.MAC(i)))
			r.redfish.BMC(i).SetFault(guardFaults[i%len(guardFaults)])
			if i%len(guardFaults) >= firstOffFault { // their writes would outlast the test
				r.redfish.BMC(i).SetFlashTimes(simredfish.FlashTimes{Boot: time.Second})
			}
			r.bmcs.BMC(i).SetPower(true)
			walks = append(walks, w)
		}
		updated := func() (n int) {
			for i := range machines {
				if strings.Contains(fmt.Sprint(r.redfish.BMC(i).Stats().Log), "SimpleUpdate") {
					n++
				}
			}
			return n
		}
		for round := 0; round < rounds || updated() < machines/2; round++ { // a busy host needs more rounds
			if round == 10*rounds {
				t.Fatalf("only %d machines got an update", updated())
			}
			if round > 0 {
				r.restart()
			}
			var all sync.WaitGroup
			for _, w := range walks {
				all.Go(func() {
					for range moves {
						w.act()
						time.Sleep(time.Duration(w.random.IntN(150)) * time.Millisecond)
					}
				})
			}
			all.Wait()
		}
		for i := range machines {
			r.intact(i)
		}
	})
}
