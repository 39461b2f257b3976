// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"ferrite/internal/testkit/testwait"
)

// TestValidateWarnsOfASharedBMC through the API; the interface stays valid. // S15
func TestValidateWarnsOfASharedBMC(t *testing.T) {
	c := start(t, settings(t))
	for _, name := range []string{"one", "two"} {
		r, err := http.Post(c.APIURL()+"/v1/nodes", "application/json", strings.NewReader(`{"driver":"ipmi","driver_info":{"ipmi_address":"127.0.0.1","ipmi_port":`+map[string]string{"one": "16230", "two": `"16230"`}[name]+`}}`))
		if err != nil {
			t.Fatal(err)
		}
		_ = r.Body.Close()
		if r.StatusCode != 201 {
			t.Fatalf("creating %s: %d", name, r.StatusCode)
		}
	}
	testwait.Until(t, "the metric", func() bool {
		_, metrics := get(t, c.APIURL()+"/metrics")
		return strings.Contains(metrics, "conductor_bmc_shared_nodes 1\n")
	})
	var list struct{ Nodes []struct{ UUID string } }
	_, body := get(t, c.APIURL()+"/v1/nodes")
	if err := json.Unmarshal([]byte(body), &list); err != nil || len(list.Nodes) != 2 {
		t.Fatalf("%v in %s", err, body)
	}
	for i, n := range list.Nodes {
		_, body := get(t, c.APIURL()+"/v1/nodes/"+n.UUID+"/validate")
		var found map[string]struct {
			Result bool
			Reason string
		}
		if err := json.Unmarshal([]byte(body), &found); err != nil {
			t.Fatal(err)
		}
		if p := found["power"]; !p.Result || !strings.Contains(p.Reason, list.Nodes[1-i].UUID) || !strings.Contains(p.Reason, "127.0.0.1:16230") {
			t.Errorf("power is %+v; wanted true with a warning that names the other node", p)
		}
		if m := found["management"]; !m.Result || m.Reason != "" {
			t.Errorf("management is %+v; wanted true", m)
		}
	}
}
