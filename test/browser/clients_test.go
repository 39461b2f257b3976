// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"
	"github.com/creack/pty"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
	"ferrite/node/inventory/wire"
)

// TestEveryClientGetsTheSameRefusalsAndWarnings gives each client a site of its own. The API's sentences are required of the other two.
func TestEveryClientGetsTheSameRefusalsAndWarnings(t *testing.T) {
	deploy := func(s *site, firstVerb string) {
		s.move("r1n1", firstVerb, node.Available)
		s.move("r1n1", "active", node.Active)
	}
	redeploy := func(s *site) { deploy(s, "deleted") }
	for _, row := range []struct {
		name    string
		prepare func(*site)
		request harmfulRequest
		gist    string // a pattern for the API's sentences
		check   func(*site)
	}{{
		name:    "a confirmation meets a newer instance", // J7
		prepare: func(s *site) { deploy(s.enroll(1, 1), "provide") },
		request: order{nodes: 1, verb: "provision", target: "deleted", command: "undeploy", menu: "v", item: "Undeploy", meanwhile: redeploy},
		gist:    "instance will be removed.*r1n1 has changed since the plan was shown",
		check:   func(s *site) { assert.Equal(s.t, "active", s.field("r1n1", "provision_state")) },
	}, {
		name:    "a confirmation meets a renamed node", // J7
		prepare: func(s *site) { deploy(s.enroll(1, 1), "provide") },
		request: order{nodes: 1, verb: "provision", target: "deleted", command: "undeploy", menu: "v", item: "Undeploy", meanwhile: func(s *site) {
			s.call("PATCH", "nodes/r1n1", []object{{"op": "replace", "path": "/name", "value": "spare"}})
			s.call("PATCH", "nodes/spare", []object{{"op": "replace", "path": "/name", "value": "r1n1"}})
		}},
		gist:  "instance will be removed.*r1n1 has been renamed since the plan was shown",
		check: func(s *site) { assert.Equal(s.t, "active", s.field("r1n1", "provision_state")) },
	}, {
		name: "a reboot meets a machine under repair",
		prepare: func(s *site) {
			s.enroll(8, 8).switchOff("r1n1") // the command asks if more than five machines stop
			s.switchOff("r1n2")
			s.call("PUT", "nodes/r1n1/maintenance", object{"reason": "chassis open"})
		},
		request: order{nodes: 8, verb: "power", target: "rebooting", command: "power reboot --wait", menu: "p", item: "Reboot"},
		gist:    "affects 7 machines.*r1n2 will be started.*r1n1 would refuse.*off and in maintenance",
		check: func(s *site) {
			assert.False(s.t, s.machines.BMC(0).Power())
			assert.True(s.t, s.machines.BMC(1).Power())
		},
	}, {
		name: "a power-off meets a cleaning",
		prepare: func(s *site) {
			steps := []object{{"interface": "deploy", "step": "wait", "args": object{}}}
			s.enroll(7, 7).call("PUT", "nodes/r1n1/states/provision", object{"target": "clean", "clean_steps": steps})
			testwait.Within(s.t, patience, "the cleaning waits", func() bool { return s.field("r1n1", "provision_state") == "clean wait" })
		},
		request: order{nodes: 7, verb: "power", target: "power off", command: "power off --wait", menu: "p", item: "Power off"},
		gist:    `affects 6 machines.*r1n1 would refuse.*The action "abort"`,
		check: func(s *site) {
			assert.Equal(s.t, "clean wait", s.field("r1n1", "provision_state"))
			assert.True(s.t, s.machines.BMC(0).Power())
			assert.False(s.t, s.machines.BMC(1).Power())
		},
	}, {
		name: "one of two reasons ends", // G3
		prepare: func(s *site) {
			api := s.enroll(2, 2).api.InBatch()
			require.NoError(s.t, api.SetMaintenance(s.t.Context(), "r1n1", "fan"))
			require.NoError(s.t, api.SetMaintenance(s.t.Context(), "r1n1", "switch"))
			require.NoError(s.t, api.SetMaintenance(s.t.Context(), "r1n2", "switch"))
		},
		request: order{nodes: 2, verb: "maintenance", target: "off", reason: "switch", command: "maintenance off", menu: "m", item: "Clear maintenance"},
		gist:    "r1n1: The node stays in maintenance.*fan",
		check: func(s *site) {
			assert.Equal(s.t, "fan", s.field("r1n1", "maintenance_reason"))
			assert.Equal(s.t, "false", s.field("r1n2", "maintenance"))
		},
	}, {
		name:    "an enrollment has a wrong serial number",
		prepare: func(s *site) { s.simulate(1) },
		request: enrollment{serial: "SIM-999", exitCode: 1},
		gist:    `"SIM-999", but the BMC reports "SIM-0"`,
		check:   func(s *site) { assert.Equal(s.t, "true", s.field("r1n1", "maintenance")) },
	}, {
		name:    "an enrollment finds a running machine",
		prepare: func(s *site) { s.simulate(1); s.machines.BMC(0).SetPower(true) },
		request: enrollment{serial: "SIM-0"},
		gist:    "running when it was verified, and is not marked as in use",
		check: func(s *site) {
			assert.Equal(s.t, "manageable", s.field("r1n1", "provision_state"))
			assert.True(s.t, s.machines.BMC(0).Power())
		},
	}} {
		t.Run(row.name, func(t *testing.T) {
			onNewSite := func(t *testing.T, send func(*site)) {
				s := newSite(t, 1)
				row.prepare(s)
				send(s)
				row.check(s)
			}
			var want sentences
			onNewSite(t, func(s *site) { want = row.request.byAPI(s) })
			require.Regexp(t, row.gist, strings.Join(slices.Concat(want.plan, want.outcome), " "))
			t.Run("command", func(t *testing.T) { onNewSite(t, func(s *site) { row.request.byCommand(s, want) }) })
			t.Run("dashboard", func(t *testing.T) { onNewSite(t, func(s *site) { row.request.byDashboard(s, want) }) })
		})
	}
}

// sentences are what the conductor says before a confirmation, and after it.
type sentences struct{ plan, outcome []string }

// harmfulRequest is one request as each client sends it. The command and the dashboard must show the sentences.
type harmfulRequest interface {
	byAPI(*site) sentences
	byCommand(*site, sentences)
	byDashboard(*site, sentences)
}

// order is a request for all nodes of a site, which its user confirms.
type order struct {
	nodes                int
	verb, target, reason string      // as in a job
	command              string      // between "ferrite node" and the names
	menu, item           string      // the dashboard's shortcut and label
	meanwhile            func(*site) // happens while the user reads the plan
}

func (o order) names() string { return fmt.Sprintf("r1n[1-%d]", o.nodes) }

func (o order) pause(s *site) {
	if o.meanwhile != nil {
		o.meanwhile(s)
	}
}

func (o order) byAPI(s *site) (said sentences) {
	body := object{"selector": o.names(), "verb": o.verb, "target": o.target}
	if o.reason != "" {
		body["args"] = object{"reason": o.reason}
	}
	var plan client.Plan
	require.Empty(s.t, s.post("x/plan", "", body, &plan))
	said.plan = []string{plan.Text.Summary}
	for _, loss := range plan.Text.Losses {
		said.plan = append(said.plan, loss.Sentence)
	}
	said.plan = slices.Concat(said.plan, []string{plan.Text.Started, plan.Text.Refused}, plan.Warnings)

	o.pause(s)
	body["expect_in_use"] = plan.InUse
	var job client.Job
	if refusal := s.post("x/bulk", plan.AsOf, body, &job); refusal != "" {
		said.outcome = []string{refusal}
		return said
	}
	s.jobs()
	for failed, err := range s.api.JobNodes(s.t.Context(), job.UUID, "failed") {
		require.NoError(s.t, err)
		// Each site has its own UUIDs, and the command shows names instead.
		said.outcome = append(said.outcome, strings.Split(cmp.Or(failed.Message, failed.Error), failed.UUID)...)
	}
	return said
}

func (o order) byCommand(s *site, want sentences) {
	args := append(strings.Fields("node "+o.command), o.names())
	if o.reason != "" {
		args = append(args, "--reason", o.reason)
	}
	s.typeCommand(args, func() { o.pause(s) }, want, min(1, len(want.outcome)))
}

func (o order) byDashboard(s *site, want sentences) {
	p := browse(s.t, s.url()+"/ui/#nodes")
	p.sees("#total", fmt.Sprintf("^%d node", o.nodes))
	p.press("a", o.menu)
	p.click(o.item)
	if o.reason != "" {
		p.sees("dialog .cause", o.reason)
		p.until(`$$("dialog .cause").every(e => e.innerText.includes(%q) === e.control.checked || e.click())`, o.reason)
		p.until(`($("dialog .cause :checked").focus(), true)`)
	}
	p.shows("dialog", want.plan)

	o.pause(s)
	if o.nodes == 1 {
		p.fill("[name=typed_name]", "r1n1"+kb.Enter)
		p.shows("dialog [role=alert]", want.outcome)
		return
	}
	if eval[bool](p, `!!$("[name=count]")`) {
		p.fill("[name=count]", fmt.Sprint(o.nodes))
	}
	p.press(kb.Enter)
	p.until(`$(".notice a") && ($(".notice a").click(), true)`)
	s.jobs()
	p.shows("main table", want.outcome)
}

// enrollment is a file with the first machine of a site, which gets verified.
type enrollment struct {
	serial   string
	exitCode int
}

func (e enrollment) rows(s *site) string {
	at := s.machines.Addr(0)
	return fmt.Sprintf("name,bmc,bmc_port,bmc_user,bmc_password,serial\nr1n1,%s,%d,admin,password,%s\n", at.Addr(), at.Port(), e.serial)
}

func (e enrollment) byAPI(s *site) sentences {
	body := object{"file": []byte(e.rows(s)), "filename": "rack.csv", "manage": true}
	require.Empty(s.t, s.post("x/enroll", "", body, new(wire.Plan)))
	var verdict wire.Machine
	testwait.Within(s.t, patience, "the verification ends", func() bool {
		var plan wire.Plan
		require.Empty(s.t, s.post("x/enroll/plan", "", body, &plan))
		verdict = plan.Machines[0]
		return !verdict.Verifying
	})
	return sentences{outcome: append(verdict.Warnings, verdict.Error)}
}

func (e enrollment) byCommand(s *site, want sentences) {
	s.typeCommand([]string{"node", "enroll", "--file", writeFile(s.t, "rack.csv", e.rows(s)), "--wait"}, func() {}, want, e.exitCode)
}

func (e enrollment) byDashboard(s *site, want sentences) {
	p := browse(s.t, s.url()+"/ui/#enroll?from=file")
	p.checkFile(writeFile(s.t, "rack.csv", e.rows(s)))
	p.click("Enroll 1 machine")
	p.shows(".enrolled", want.outcome)
	p.sees("[role=status]", fmt.Sprintf("^Enrolled %d of 1 ", 1-e.exitCode))
}

// post sends a request without package client, and returns the sentence of a refusal. asOf is that of a confirmed plan, or "".
func (s *site) post(path, asOf string, body, answer any) (refusal string) {
	text, err := json.Marshal(body)
	require.NoError(s.t, err)
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.url()+"/v1/"+path, bytes.NewReader(text))
	require.NoError(s.t, err)
	request.Header.Set("Content-Type", "application/json")
	if asOf != "" {
		request.Header.Set("Ferrite-As-Of", asOf)
	}
	response, err := http.DefaultClient.Do(request)
	require.NoError(s.t, err)
	defer response.Body.Close()
	if response.StatusCode < http.StatusBadRequest {
		require.NoError(s.t, json.NewDecoder(response.Body).Decode(answer))
		return ""
	}

	var envelope map[string]string
	var fault struct{ Faultstring string }
	require.NoError(s.t, json.NewDecoder(response.Body).Decode(&envelope))
	require.NoError(s.t, json.Unmarshal([]byte(envelope["error_message"]), &fault))
	return fault.Faultstring
}

// typeCommand runs ferrite on a terminal, and checks what it shows. If it asks, the plan must stand above the question, and the answer
// is yes after a pause.
func (s *site) typeCommand(args []string, pause func(), want sentences, exitCode int) {
	cmd := newShell(s.t, s.url()).command(args...)
	cmd.Env = append(cmd.Env, "TERM=dumb") // no bars and no colours
	terminal, err := pty.Start(cmd)
	require.NoError(s.t, err)
	defer terminal.Close()
	defer time.AfterFunc(patience, func() { _ = cmd.Process.Kill() }).Stop()

	var screen strings.Builder
	for err == nil && !strings.HasSuffix(screen.String(), "[y/N] ") {
		_, err = io.CopyN(&screen, terminal, 1)
	}
	for _, sentence := range want.plan {
		assert.Contains(s.t, screen.String(), sentence)
	}
	if err == nil {
		pause()
		_, err = terminal.WriteString("y\n")
		require.NoError(s.t, err)
		_, _ = io.Copy(&screen, terminal) // it ends with EIO
	}
	for _, sentence := range want.outcome {
		assert.Contains(s.t, screen.String(), sentence)
	}
	_ = cmd.Wait()
	assert.Equal(s.t, exitCode, cmd.ProcessState.ExitCode(), screen.String())
}

// shows waits for each sentence in an element.
func (p *tab) shows(selector string, all []string) {
	p.t.Helper()
	for _, sentence := range all {
		p.sees(selector, regexp.QuoteMeta(sentence))
	}
}
