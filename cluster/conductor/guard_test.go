// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	simredfish "ferrite/internal/sim/redfish"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// guardRig is a conductor that can be restarted, with Redfish machines whose boards a power cut can destroy.
type guardRig struct {
	flowRig
	cfg     Config
	redfish *simredfish.Server
}

func newGuardRig(t *testing.T, machines int, vendor string) *guardRig {
	t.Helper()
	r := &guardRig{flowRig: flowRig{t: t}, cfg: settings(t)}
	r.url, r.sum = image(t)
	cfg := &r.cfg
	cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk = "127.0.0.1:0", r.url, r.url
	cfg.Redfish.Pause, cfg.Redfish.PollInterval, cfg.Redfish.ConnectRate, cfg.Redfish.SubnetConnectRate = 20*time.Millisecond, 0, 0, 0
	cfg.Policy.AutomatedClean, cfg.Policy.OffInCleanFail, cfg.Policy.OffInServiceFail, cfg.Policy.Valid = false, true, true, 2*time.Second
	cfg.LockRetry = 0
	r.c = start(t, *cfg)
	cfg.APIListen, cfg.Boot.Listen = strings.TrimPrefix(r.c.apiURL, "http://"), strings.TrimPrefix(r.c.bootURL, "http://")
	r.bmcs = simtest.Fleet(t, func(c *sim.Config) { c.BMCs, c.Hurry = machines, 4 })
	runAgents(t, r.c, r.bmcs, func(a *agents.Config) { a.Speed = 100 })
	r.redfish = simtest.Redfish(t, r.bmcs, vendor)
	return r
}

// restart replaces the conductor. Its successor takes all nodes over.
func (r *guardRig) restart() {
	stop(r.t, r.c)
	r.c = start(r.t, r.cfg)
}

// enroll makes machine i a manageable node.
func (r *guardRig) enroll(name string, i int, deploy string) {
	r.t.Helper()
	info, _ := json.Marshal(r.redfish.DriverInfo(i))
	r.want(201, "POST", "nodes", fmt.Sprintf(`{"name":%q,"driver":"redfish","deploy_interface":%q,"boot_interface":"ipxe","driver_info":%s}`, name, deploy, info))
	r.move(name, "manage", "", "manageable")
}

func (r *guardRig) record(name string) *node.Node {
	r.t.Helper()
	n, _ := r.c.store.Node(field(r.want(200, "GET", "nodes/"+name, ""), "uuid"))
	return n
}

func (r *guardRig) awaitTask(name, what string, holds func(t node.BMCTask, known bool) bool) {
	r.t.Helper()
	testwait.Until(r.t, what, func() bool { n := r.record(name); return holds(n.BMCTask()) && n.Intent == nil })
}

func (r *guardRig) intact(i int) {
	r.t.Helper()
	if stats := r.redfish.BMC(i).Stats(); stats.Destroyed {
		r.t.Errorf("machine %d is destroyed; its BMC got:\n%s", i, strings.Join(stats.Log, "\n"))
	}
}

func updateStep(component, version string) string {
	return fmt.Sprintf(`{"interface":"firmware","step":"update","args":{"settings":[{"component":%q,"url":"nfs://h/%s-%s.bin"}]}}`, component, component, version)
}

// abortUpdate starts an update of the BIOS and aborts it.
func (r *guardRig) abortUpdate(name string) {
	r.t.Helper()
	r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"clean","disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.1")+`]}`)
	testwait.Until(r.t, "the wait for the task", func() bool { return r.record(name).Paused != nil })
	r.want(202, "PUT", "nodes/"+name+"/states/provision", `{"target":"abort"}`)
}

func TestAnImageThatAnAbortedFlowHasStagedIsWrittenUnderGuard(t *testing.T) { // S17
	slow.Test(t, "it runs whole conductors")
	onFakeClock(t, func(t *testing.T) {
		r := newGuardRig(t, 1, "dell")
		r.enroll("m", 0, "fake")
		r.enroll("twin", 0, "fake")
		r.want(202, "PUT", "nodes/m/states/power", `{"target":"power on"}`)
		r.settles("m", "manageable", `"power on"`)
		r.cfg.Redfish.Pause = time.Hour // the task does not count as staged before the abort has arrived
		r.restart()
		r.abortUpdate("m")
		r.cfg.Redfish.Pause = 20 * time.Millisecond
		r.restart()
		r.settles("m", "clean failed", "for the next boot", "ferrite node release", `"unfinished_bmc_task"`, `"maintenance":true`)
		r.move("m", "manage", "", "manageable")

		r.redfish.BMC(0).SetFault(simredfish.TaskStalls)
		r.want(202, "PUT", "nodes/m/states/power", `{"target":"rebooting"}`)
		testwait.Until(r.t, "the flash", r.redfish.BMC(0).Writing)
		r.settles("m", "manageable")
		r.restart()
		for _, q := range [][3]string{
			{"PUT", "/states/power", `{"target":"power off"}`},
			{"PUT", "/states/power", `{"target":"soft rebooting"}`},
			{"PUT", "/states/provision", `{"target":"inspect"}`},
			{"PUT", "/management/inject_nmi", `{}`},
			{"DELETE", "/maintenance", ""},
			{"PATCH", "", `[{"op":"replace","path":"/maintenance","value":false}]`},
			{"PATCH", "", `[{"op":"replace","path":"/driver_info/redfish_address","value":"https://127.0.0.1:1"}]`},
			{"DELETE", "", ""},
		} {
			r.want(409, q[0], "nodes/m"+q[1], q[2], "must not be interrupted", "ferrite node release")
		}
		if _, metrics := get(t, r.c.apiURL+"/metrics"); !strings.Contains(metrics, "conductor_bmc_guarded_nodes 1\n") {
			t.Error("the metrics do not count the node")
		}
		r.set("m", "/driver_info/redfish_auth_type", `"basic"`)
		r.want(409, "PUT", "nodes/twin/states/power", `{"target":"power off"}`, "has the same machine", "Do not cut the power")

		r.redfish.BMC(0).SetFault("")
		r.awaitTask("m", "the end of the guard", func(_ node.BMCTask, known bool) bool { return !known })
		r.settles("m", "manageable", `"maintenance":false`)
		r.want(202, "PUT", "nodes/m/states/power", `{"target":"power off"}`)
		r.settles("m", "manageable", `"power_state":"power off"`)
		r.intact(0)
	})
}

func TestAnUpdateWhoseAnswerIsLostIsFoundAndWatched(t *testing.T) { // S17
	onFakeClock(t, func(t *testing.T) {
		r := newGuardRig(t, 2, "hpe")
		for i, name := range []string{"watched", "released"} {
			r.enroll(name, i, "fake")
			r.redfish.BMC(i).SetFault(simredfish.TaskStalls)
			r.bmcs.BMC(i).SetLoseReplies(true)
			r.move(name, "clean", `,"disable_ramdisk":true,"clean_steps":[`+updateStep("bios", "2.1")+`]`, "clean hold", "has named no task")
			r.awaitTask(name, "the task in the BMC's list", func(t node.BMCTask, _ bool) bool { return t.Seen })
			r.want(409, "DELETE", "nodes/"+name+"/maintenance", "")
		}
		r.redfish.BMC(0).SetFault("")
		r.awaitTask("watched", "the end of the guard", func(_ node.BMCTask, known bool) bool { return !known })
		r.settles("watched", "clean hold", `"maintenance":false`, "The guard is lifted")

		r.want(409, "POST", "x/nodes/released/release", `{"force":true}`, "nothing was released", "--guard")
		r.want(409, "POST", "x/nodes/watched/release", `{"force":true,"guard":true}`, "no unfinished firmware work")
		r.want(400, "POST", "x/nodes/released/release", `{"guard":true}`, "can destroy the board")
		r.want(200, "POST", "x/nodes/released/release", `{"force":true,"guard":true}`, `"guard":"the work of step firmware.update (task /redfish/`)
		r.settles("released", "clean hold", `"maintenance":false`)
		r.want(200, "GET", "nodes/released/history", "", "without proof")
	})
}
