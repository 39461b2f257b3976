// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/deploy/agent"
	"ferrite/httpapi"
)

// An agent finds its node by MAC address. Only the first lookup gets the token, which later calls must present.
func TestAnAgentIsKnownByItsToken(t *testing.T) {
	w := newWorld(t)
	w.seed()
	const as = "X-OpenStack-Ironic-API-Version: 1.68"
	look := "/v1/lookup?addresses=52:54:00:99:99:99,80:00:02:08:fe:80,"
	mac := w.want(200, "GET", "/v1/ports/"+samplePort, "").get("address").(string)
	w.want(404, "GET", look+mac, "", as) // no operation is running on the node
	w.want(200, "PATCH", "/v1/nodes/"+sampleNode, `[{"op":"replace","path":"/deploy_interface","value":"fake"}]`)
	w.owner.open = true
	w.want(202, "PUT", "/v1/nodes/"+sampleNode+"/states/provision", `{"target":"active"}`)

	if old := w.want(200, "GET", look+mac, "", "X-OpenStack-Ironic-API-Version: 1.61"); !strings.Contains(old.text, `"agent_token":null`) {
		t.Errorf("a lookup from before tokens is told %s", old.text)
	}
	a := w.want(200, "GET", look+mac, "", as)
	config, _ := a.get("config").(map[string]any)
	token, _ := config["agent_token"].(string)
	about, _ := a.get("node").(map[string]any)
	if about["uuid"] != sampleNode || len(token) != 43 || config["heartbeat_timeout"] != 300.0 {
		t.Fatalf("the agent is told %s", a.text)
	}
	if again := w.want(200, "GET", "/v1/lookup?node_uuid="+sampleNode, "", as); strings.Contains(again.text, token) || !strings.Contains(again.text, `"agent_token":"******"`) {
		t.Errorf("the second one is told %s", again.text)
	}
	if shown := w.want(200, "GET", "/v1/nodes/"+sampleNode, ""); strings.Contains(shown.text, token) {
		t.Error("the node shows the token")
	}

	beat := "/v1/heartbeat/" + sampleNode
	for body, status := range map[string]int{
		`{"callback_url":"https://192.0.2.10:9999","agent_version":"11.9.0"}`:                               400,
		`{"callback_url":"https://192.0.2.10:9999","agent_version":"11.9.0","agent_token":"no"}`:            400,
		`{"callback_url":"192.0.2.10:9999","agent_version":"11.9.0","agent_token":"` + token + `"}`:         400,
		`{"callback_url":7,"agent_token":"` + token + `"}`:                                                  400,
		`{"callback_url":"https://192.0.2.10:9999","agent_token":"` + token + `","colour":"red"}`:           400,
		`{"callback_url":"https://192.0.2.10:9999","agent_token":"` + token + `","agent_status":"end"}`:     400, // too new for 1.68
		`{"callback_url":"https://192.0.2.10:9999","agent_version":"11.9.0","agent_token":"` + token + `"}`: 202,
	} {
		w.want(status, "POST", beat, body, as)
	}
	w.want(400, "POST", beat, `{"callback_url":"https://192.0.2.66:9999","agent_version":"11.9.0","agent_token":"`+token+`"}`, as) // somebody else's
	w.want(400, "GET", "/v1/lookup", "", as)
	w.want(400, "GET", "/v1/lookup?addresses=nonsense", "", as)
	w.want(404, "GET", "/v1/lookup?node_uuid="+sampleNode, "", "X-OpenStack-Ironic-API-Version: 1.21")
	w.want(404, "POST", beat, `{}`, "X-OpenStack-Ironic-API-Version: 1.21")
}

// An agent that was taken for the wrong node would erase the wrong disks.
func TestAnAgentWithTheAddressesOfTwoNodesIsRefused(t *testing.T) {
	log := make(logLines, 100)
	w := newWorld(t, log.listen)
	w.seed()
	const other = "52:54:00:99:99:99"
	twin := w.create(`{"driver":"fake-hardware"}`)
	w.want(201, "POST", "/v1/ports", `{"address":"`+other+`","node_uuid":"`+twin+`"}`)
	mac := w.want(200, "GET", "/v1/ports/"+samplePort, "").get("address").(string)
	w.want(200, "PATCH", "/v1/nodes/"+sampleNode, `[{"op":"replace","path":"/deploy_interface","value":"fake"}]`)
	w.owner.open = true
	w.want(202, "PUT", "/v1/nodes/"+sampleNode+"/states/provision", `{"target":"active"}`)

	for _, both := range []string{mac + "," + other, other + "," + mac} {
		w.want(404, "GET", "/v1/lookup?addresses="+both, "")
		if line := log.next(t, "belong to two nodes"); !strings.Contains(line, sampleNode) || !strings.Contains(line, twin) {
			t.Errorf("the log does not name both nodes: %s", line)
		}
	}
	w.want(200, "GET", "/v1/lookup?addresses="+mac, "")
}

func TestAnAgentIsToldOnlyTheTLSThatIsSet(t *testing.T) {
	for settings, want := range map[agent.TLS]map[string]any{
		{}:                                    {"tls_min_version": nil, "tls_cipher_suites": nil},
		{MinVersion: "1.2", Ciphers: "ECDHE"}: {"tls_min_version": "1.2", "tls_cipher_suites": "ECDHE"},
	} {
		w := newWorld(t, func(c *httpapi.Config) { c.AgentTLS = settings })
		w.seed()
		w.want(200, "PATCH", "/v1/nodes/"+sampleNode, `[{"op":"replace","path":"/deploy_interface","value":"fake"}]`)
		w.owner.open = true
		w.want(202, "PUT", "/v1/nodes/"+sampleNode+"/states/provision", `{"target":"active"}`)

		assert.Subset(t, w.want(200, "GET", "/v1/lookup?node_uuid="+sampleNode, "").get("config"), want)
	}
}
