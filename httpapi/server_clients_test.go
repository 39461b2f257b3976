// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"net/url"
	"reflect"
	"strings"
	"testing"

	"ferrite/node"
)

// gophercloud up to v2.15 looks for the next page in nodes_links, which Ironic does not send, and mistakes the first page for the whole
// fleet. Only gophercloud gets that key.
func TestGophercloudReadsMoreThanTheFirstPage(t *testing.T) {
	w := newWorld(t)
	w.fleet()
	const old = "User-Agent: hosted-operator gophercloud/v2.13.0"
	for path, envelope := range map[string]string{"/v1/nodes?limit=4": "nodes", "/v1/nodes/detail?limit=4": "nodes", "/v1/conductors?limit=1": "conductors"} {
		seen, pages := 0, 0
		for next := path; next != "" && pages < 9; pages++ {
			a := w.want(200, "GET", next, "", old)
			seen, next = seen+len(a.list(envelope)), ""
			if links := a.list(envelope + "_links"); len(links) > 0 {
				link, _ := links[0].(map[string]any)
				if link["rel"] != "next" || link["href"] != a.get("next") {
					t.Fatalf("%s: the links are %v beside next %v", path, links, a.get("next"))
				}
				u, err := url.Parse(link["href"].(string))
				if err != nil {
					t.Fatal(err)
				}
				next = u.RequestURI()
			}
		}
		if want := map[string]int{"nodes": 9, "conductors": 2}[envelope]; seen != want || pages < 2 {
			t.Errorf("%s: %d in %d pages, wanted %d", path, seen, pages, want)
		}
		if a := w.want(200, "GET", path, "", "User-Agent: openstacksdk/4.0"); a.get(envelope+"_links") != nil || a.get("next") == nil {
			t.Errorf("%s: another client is shown %s", path, a.text)
		}
	}
}

// Ironic takes any text for a port's name, and inventories make use of it.
func TestAPortIsCalledAsItsInventoryCallsIt(t *testing.T) {
	w := newWorld(t)
	w.seed()
	for i, name := range []string{"r01n01:NIC.Slot.1-1", "Onboard NIC 2", "Größe/0"} {
		address := "02:00:00:00:01:0" + string(rune('0'+i))
		a := w.want(201, "POST", "/v1/ports", `{"node_uuid":"`+sampleNode+`","address":"`+address+`","name":"`+name+`"}`)
		if got := w.want(200, "GET", "/v1/ports/"+url.PathEscape(name), ""); a.get("name") != name || got.get("uuid") != a.get("uuid") {
			t.Errorf("%q was made as %s and is found as %s", name, a.text, got.text)
		}
	}
	w.want(400, "POST", "/v1/ports", `{"node_uuid":"`+sampleNode+`","address":"02:00:00:00:02:00","name":"`+samplePort+`"}`)
}

// A switch is found by its id in upper or lower case.
func TestASwitchIDHasNoCase(t *testing.T) {
	w := newWorld(t)
	w.seed()
	a := w.want(201, "POST", "/v1/ports", `{"node_uuid":"`+sampleNode+`","address":"02:00:00:00:03:00","local_link_connection":{"switch_id":"0A:1B:2C:3D:4E:5F","port_id":"Eth1/1"}}`)
	if link, _ := a.get("local_link_connection").(map[string]any); link["switch_id"] != "0a:1b:2c:3d:4e:5f" || link["port_id"] != "Eth1/1" {
		t.Errorf("the port is plugged in at %v", link)
	}
	id, _ := a.get("uuid").(string)
	w.want(202, "PUT", "/v1/nodes/"+sampleNode+"/maintenance", "")
	for asked, want := range map[string]string{"0x00000A1B2C3D4E5F": "0x00000a1b2c3d4e5f", "00000A1B2C3D4E5F": "00000a1b2c3d4e5f"} {
		a := w.want(200, "PATCH", "/v1/ports/"+id, `[{"op":"replace","path":"/local_link_connection/switch_id","value":"`+asked+`"}]`)
		if link, _ := a.get("local_link_connection").(map[string]any); link["switch_id"] != want {
			t.Errorf("switch_id %s is stored as %v, wanted %s", asked, link["switch_id"], want)
		}
	}
}

// A step's priority may come in quotes, as files of templates have it.
func TestAPriorityInQuotes(t *testing.T) {
	w := newWorld(t)
	w.seed()
	w.owner.before = func(string, node.Msg) (any, error, bool) { return nil, nil, true }
	const path = "/v1/nodes/rack7-u12/states/provision"
	w.want(202, "PUT", path, `{"target":"active","deploy_steps":[{"interface":"bios","step":"x","args":{},"priority":"80"}]}`)
	want := node.SetProvision{Verb: "active", DeploySteps: []node.StepSpec{{Interface: "bios", Step: "x", Args: map[string]any{}, Priority: 80}}}
	if len(w.owner.asked) != 1 || !reflect.DeepEqual(w.owner.asked[0], want) {
		t.Errorf("the owner was asked %+v, wanted %+v", w.owner.asked, want)
	}
	for _, bad := range []string{`"8O"`, `"-1"`, `1.5`, `null`} {
		a := w.want(400, "PUT", path, `{"target":"active","deploy_steps":[{"interface":"bios","step":"x","args":{},"priority":`+bad+`}]}`)
		if text, _ := a.fault(t)["faultstring"].(string); !strings.Contains(text, "priority: wanted a whole number of 0 or more, found "+strings.Trim(bad, `"`)) {
			t.Errorf("%s is refused with %s", bad, a.text)
		}
	}
}
