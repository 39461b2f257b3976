// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package update

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"ferrite/bmc/redfish/engine"
	"ferrite/bmc/redfish/internal/tasks"
	"ferrite/bmc/redfish/resource"
	"ferrite/node"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func parse(t *testing.T, text string) object {
	o, err := resource.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// decide shows the rules the same task and system every ten seconds, until they do something other than wait.
func decide(t *testing.T, s State, task, system, version string) (Decision, time.Duration) {
	b := BMC{System: parse(t, `{"@odata.id":"/redfish/v1/Systems/1"`+system+`}`), Managers: []string{"/redfish/v1/Managers/1"}}
	seen := tasks.Observe(engine.Response{Status: http.StatusOK, Object: parse(t, task)}, true)
	for ; s.Waited < 2*time.Hour; s.Waited += 10 * time.Second {
		r := Rules{Now: start.Add(s.Waited), Scale: func(d time.Duration) time.Duration { return d }, Activation: 15 * time.Minute}
		if d := r.Next(s, Look{At: r.Now, Task: seen, Version: version, Booting: showsBoot(b.System), Asks: b.asks(s.Task, seen)}); d.Action != Wait {
			return d, s.Waited
		}
	}
	return Decision{}, s.Waited
}

func TestDecisions(t *testing.T) {
	const (
		completed = `{"TaskState":"Completed"}`
		stuck     = `{"TaskState":"UserIntervention"}`
		inPOST    = `,"Oem":{"Hpe":{"PostState":"InPost"}}`
		never     = 2 * time.Hour
	)
	asking := func(state, uri, kind string) string { // the arguments are only in the text
		return `{"TaskState":"` + state + `","Messages":[{"MessageId":"Base.1.12.ResetRequired","Message":"Use '/redfish/v1/` + uri + `' and '` + kind + `'."}]}`
	}
	machine, manager := asking("UserIntervention", "Systems/1/Actions/ComputerSystem.Reset", "PowerCycle"), asking("Pending", "Managers/1/Actions/Manager.Reset", "ForceRestart")
	bios, booted, bmc := node.BMCTask{Component: "bios"}, node.BMCTask{Component: "bios", Booted: start}, node.BMCTask{Component: "bmc"}
	for name, c := range map[string]struct {
		state                 State
		record                node.BMCTask
		task, system, version string
		want                  Action
		after                 time.Duration
		says                  string
	}{
		"a silent boot gets the fixed time":              {State{Phase: Verifying}, booted, completed, "", "1", Fail, 15 * time.Minute, "redfish.firmware_activation_time"},
		"a shown boot gets any time":                     {State{Phase: Verifying}, booted, completed, inPOST, "1", Wait, never, ""},
		"a boot state may be stale":                      {State{Phase: Verifying}, booted, completed, inPOST, "2", Proceed, 15 * time.Minute, ""},
		"a machine without a system is not booting":      {State{Phase: Verifying}, booted, completed, `,"Oem":{"Hpe":{"PostState":"InPostDiscoveryComplete"}}`, "2", Proceed, 0, ""},
		"no reboot cuts into the BMC's own":              {State{Phase: Staging}, bios, completed, inPOST, "1", Proceed, 15 * time.Minute, ""},
		"a reset of the machine":                         {State{Phase: Staging}, bios, machine, "", "1", Proceed, 30 * time.Second, ""},
		"it is done only once":                           {State{Phase: Writing}, booted, machine, "", "1", GiveUp, 15 * time.Minute, "only once"},
		"an abort does not wait for that":                {State{Phase: Writing, Aborted: true}, booted, machine, "", "1", GiveUp, 30 * time.Second, "aborted"},
		"a task may ask on after its reset":              {State{Phase: Writing}, booted, machine, "", "2", Proceed, 0, ""},
		"a task that waits for the BMC's restart":        {State{Phase: Writing}, bmc, manager, "", "1", Restart, 30 * time.Second, ""},
		"the restart of another BMC":                     {State{Phase: Writing}, bmc, strings.Replace(manager, "Managers/1", "Managers/HGX", 1), "", "1", GiveUp, 30 * time.Second, "Managers/HGX"},
		"a cut of the standby power":                     {State{Phase: Staging}, bios, strings.Replace(machine, "PowerCycle", "FullPowerCycle", 1), "", "1", GiveUp, 30 * time.Second, "FullPowerCycle"},
		"a person is needed":                             {State{Phase: Staging}, bios, stuck, "", "1", GiveUp, 5 * time.Minute, "waits for a person"},
		"an abort does not wait for one":                 {State{Phase: Staging, Aborted: true}, bios, stuck, "", "1", GiveUp, 0, "aborted"},
		"a download is not staged":                       {State{Phase: Staging}, bios, `{"TaskState":"Pending","Oem":{"Dell":{"JobState":"Downloading"}}}`, "", "1", Wait, never, ""},
		"a task that may lack its image is not deferred": {State{Phase: Staging, More: true}, bios, `{"TaskState":"Pending"}`, "", "1", Proceed, 30 * time.Second, ""},
		"an iLO's result may be an old one":              {State{Phase: Staging}, bios, `{"Oem":{"Hpe":{"State":"Complete"}}}`, "", "1", Proceed, 2 * time.Minute, ""},
		"an iLO's error":                                 {State{Phase: Staging}, bios, `{"Oem":{"Hpe":{"State":"Error","Result":{"MessageId":"iLO.2.BadImage"}}}}`, "", "1", Fail, 2 * time.Minute, "BadImage"},
		"the same image may await its boot": {
			State{Phase: Verifying}, node.BMCTask{Component: "bios", Booted: start, Same: true, Wanted: "2"}, completed, "", "1", Fail, 15 * time.Minute, `has "1"`,
		},
	} {
		c.record.Step, c.record.Path, c.record.Before = "firmware.update", "/t", "1"
		c.state.Task = &c.record
		if d, after := decide(t, c.state, c.task, c.system, c.version); d.Action != c.want || after != c.after || !strings.Contains(d.Why, c.says) {
			t.Errorf("%s: found %+v after %s: wanted action %d after %s, with %q", name, d, after, c.want, c.after, c.says)
		}
	}
}

func TestAFailedRebootDoesNotEndTheGuard(t *testing.T) { // S17
	for _, unsure := range []bool{false, true} {
		task := node.BMCTask{Step: "firmware.update", Component: "bios", Before: "1", Ended: true, InBoot: true, Booted: start, BootUnsure: unsure}
		look := func(after time.Duration) (over bool) {
			r := Rules{Now: start.Add(after), Scale: func(d time.Duration) time.Duration { return d }, Activation: 15 * time.Minute}
			return r.Over(&task, Look{At: r.Now, Task: tasks.Observation{Progress: tasks.Finished}, Version: "1"})
		}
		if look(time.Minute) || task.Staged {
			t.Errorf("unsure %v: the power may be cut while the machine may be booting: %+v", unsure, task)
		}
		if over := look(time.Hour); over == unsure || task.Staged != unsure {
			t.Errorf("unsure %v: found over %v with %+v", unsure, over, task)
		}
	}
}

func TestARestartTakesATypeThatTheBMCAllows(t *testing.T) {
	only := func(kind string) object {
		return parse(t, `{"Parameters":[{"Name":"ResetType","AllowableValues":["ForceOff","`+kind+`"]}]}`)
	}
	for _, c := range [][3]string{{"ForceRestart", "GracefulRestart", "GracefulRestart"}, {"", "ForceRestart", "ForceRestart"}, {"ForceOff", "ForceRestart", "ForceRestart"}} {
		if got := RestartType(nil, only(c[1]), c[0]); got != c[2] {
			t.Errorf("for %q on a BMC with %s: found %s, wanted %s", c[0], c[1], got, c[2])
		}
	}
}
