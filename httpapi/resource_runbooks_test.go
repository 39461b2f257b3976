// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"ferrite/node"
)

const bookSteps = `[{"interface":"vendor","step":"log_passthrough","order":2,"args":{"x":1}},{"interface":"bios","step":"factory_reset","order":1}]`

func TestRunbookLifeCycle(t *testing.T) {
	w, c := withChassis(t)
	const all = "/v1/runbooks"
	a := w.want(201, "POST", all, `{"name":"erase","description":"d","public":true,"owner":"p","steps":`+bookSteps+`}`)
	if got := strings.Join(sorted(a.body.(map[string]any)), " "); got != "created_at description disable_ramdisk extra links name owner public steps traits updated_at uuid" {
		t.Errorf("a runbook has %s", got)
	}
	if got := fmt.Sprint(a.get("steps")); got != "[map[args:map[x:1] interface:vendor order:2 step:log_passthrough] map[args:map[] interface:bios order:1 step:factory_reset]]" {
		t.Errorf("steps %s", got)
	}
	w.want(204, "PUT", all+"/erase/traits", `{"traits":["CUSTOM_B","CUSTOM_A"]}`)
	w.want(204, "PUT", all+"/erase/traits/HW_CPU_X86_VMX", "")
	w.want(204, "DELETE", all+"/erase/traits/CUSTOM_A", "")
	if got := fmt.Sprint(w.want(200, "GET", all+"/erase/traits", "").get("traits")); got != "[CUSTOM_B HW_CPU_X86_VMX]" {
		t.Errorf("traits %s", got)
	}
	if a := w.want(200, "PATCH", all+"/erase", `[{"op":"replace","path":"/name","value":"wipe"},{"op":"add","path":"/extra/k","value":"v"}]`); a.get("name") != "wipe" || len(a.list("traits")) != 2 {
		t.Errorf("patched: %s", a.text)
	}
	short := w.want(200, "GET", all, "").list("runbooks")[0].(map[string]any)
	if got := strings.Join(sorted(short), " "); got != "links name uuid" {
		t.Errorf("the short list has %s", got)
	}
	w.want(204, "DELETE", all+"/wipe/traits", "")
	w.want(204, "DELETE", all+"/wipe", "")
	if got := strings.Join(c.told[len(c.told)-4:], " "); got != "update.start update.end delete.start delete.end" {
		t.Errorf("told %s", got)
	}
}

// A runbook is for nodes that have one of its traits, or the one that it is named after.
func TestANodeIsCleanedByARunbook(t *testing.T) {
	w, _ := withChassis(t)
	w.seed()
	w.owner.before = func(string, node.Msg) (any, error, bool) { return nil, nil, true }
	id := w.want(201, "POST", "/v1/runbooks", `{"name":"CUSTOM_GOLD","disable_ramdisk":true,"steps":`+bookSteps+`}`).get("uuid").(string)
	w.want(201, "POST", "/v1/runbooks", `{"name":"CUSTOM_LEAD","steps":`+bookSteps+`}`)
	const path = "/v1/nodes/rack7-u12/states/provision" // it has the trait CUSTOM_GOLD
	steps := []node.StepSpec{{Interface: "bios", Step: "factory_reset", Priority: 1}, {Interface: "vendor", Step: "log_passthrough", Args: map[string]any{"x": 1.0}, Priority: 2}}
	for body, want := range map[string]node.SetProvision{
		`{"target":"clean","runbook":"CUSTOM_GOLD"}`:                         {Verb: "clean", CleanSteps: steps, DisableRamdisk: true},
		`{"target":"service","runbook":"` + id + `"}`:                        {Verb: "service", ServiceSteps: steps, DisableRamdisk: true},
		`{"target":"clean","runbook":"CUSTOM_GOLD","disable_ramdisk":false}`: {Verb: "clean", CleanSteps: steps},
	} {
		w.owner.asked = nil
		w.want(202, "PUT", path, body)
		if len(w.owner.asked) != 1 || !reflect.DeepEqual(w.owner.asked[0], want) {
			t.Errorf("%s: asked %+v, wanted %+v", body, w.owner.asked, want)
		}
	}
	for body, want := range map[string]string{
		`{"target":"clean","runbook":"CUSTOM_LEAD"}`:                                                 "wanted a node with one of the traits CUSTOM_LEAD, found CUSTOM_GOLD",
		`{"target":"active","runbook":"CUSTOM_GOLD"}`:                                                "only valid when setting target provision state to clean or service",
		`{"target":"clean","runbook":"CUSTOM_GOLD","clean_steps":[{"interface":"bios","step":"x"}]}`: "mutually exclusive",
		`{"target":"clean","runbook":7}`:                                                             "wanted a name or a UUID",
	} {
		if a := w.want(400, "PUT", path, body); !strings.Contains(a.fault(t)["faultstring"].(string), want) {
			t.Errorf("%s: %s; wanted %q", body, a.text, want)
		}
	}
}

func TestRunbookRefusals(t *testing.T) {
	w, _ := withChassis(t)
	const all = "/v1/runbooks"
	w.at("1.111").want(201, "POST", all, `{"name":"CUSTOM_A","steps":`+bookSteps+`}`)
	for _, c := range []struct {
		method, path, minor, body string
		status                    int
		text                      string
	}{
		{"POST", all, "1.115", `{"name":"CUSTOM_A","steps":` + bookSteps + `}`, 409, "A runbook with name CUSTOM_A already exists."},
		{"POST", all, "1.111", `{"name":"erase","steps":` + bookSteps + `}`, 400, "The trait 'erase' is invalid"},
		{"POST", all, "1.111", `{"name":"CUSTOM_B","description":"d","steps":` + bookSteps + `}`, 406, "1.112"},
		{"POST", all, "1.115", `{"name":"a b","steps":` + bookSteps + `}`, 400, "found 'a b'"},
		{"POST", all, "1.115", `{"name":"b","steps":[{"interface":"bios","step":"x"}]}`, 400, "'order' is a required property"},
		{"POST", all, "1.115", `{"name":"b","steps":[{"interface":"bios","step":"x","order":1},{"interface":"bios","step":"x","order":2}]}`, 400, "found bios.x twice"},
		{"PATCH", all + "/CUSTOM_A", "1.115", `[{"op":"add","path":"/traits","value":["CUSTOM_B"]}]`, 400, "traits"},
		{"PUT", all + "/CUSTOM_A/traits", "1.115", `{"traits":["b"]}`, 400, "The trait 'b' is invalid"},
		{"GET", all + "/nix/traits", "1.115", "", 404, "Runbook nix could not be found."},
	} {
		if a := w.at(c.minor).want(c.status, c.method, c.path, c.body); !strings.Contains(a.fault(t)["faultstring"].(string), c.text) {
			t.Errorf("%s %s %s: %s; wanted %q", c.method, c.path, c.body, a.text, c.text)
		}
	}
	w.at("1.91").want(404, "GET", all, "")
	w.at("1.111").want(404, "GET", all+"/CUSTOM_A/traits", "")
}

func TestStoredStepsHideBIOSPasswords(t *testing.T) {
	w, _ := withChassis(t)
	const step = `"interface":"bios","step":"apply_configuration","args":{"settings":[{"name":"SetupPwd","value":"xyzzy"},{"name":"Mode","value":"quiet"}]}`
	for path, rank := range map[string]string{"/v1/runbooks": "order", "/v1/deploy_templates": "priority"} {
		shown := w.want(201, "POST", path, `{"name":"CUSTOM_A","steps":[{`+step+`,"`+rank+`":1}]}`).text + w.want(200, "GET", path+"?detail=true", "").text
		if strings.Contains(shown, "xyzzy") || strings.Count(shown, "quiet") != 2 {
			t.Errorf("%s shows %s", path, shown)
		}
	}
}
