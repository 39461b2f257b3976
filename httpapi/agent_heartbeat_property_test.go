// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"encoding/json"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Whatever a heartbeat holds, it gets 202 or 400, needs the token, cannot redirect the conductor, and leaves the node small.
func TestRandomHeartbeats(t *testing.T) {
	w := newWorld(t)
	w.seed()
	w.want(200, "PATCH", "/v1/nodes/"+sampleNode, `[{"op":"replace","path":"/deploy_interface","value":"fake"}]`)
	w.owner.open = true
	w.want(202, "PUT", "/v1/nodes/"+sampleNode+"/states/provision", `{"target":"active"}`)
	token := w.want(200, "GET", "/v1/lookup?node_uuid="+sampleNode, "").get("config").(map[string]any)["agent_token"]
	good := map[string]any{"callback_url": "https://192.0.2.10:9999", "agent_token": token, "agent_version": "11.9.0", "agent_verify_ca": "PEM"}
	keys := append(slices.Sorted(maps.Keys(good)), "colour")
	junk := []any{nil, true, 7.0, "", "******", "https://192.0.2.66:9999", "https://", strings.Repeat("x", 20<<10), []any{token}, map[string]any{}}
	random := rand.New(rand.NewPCG(1, 2))
	for round := range 300 {
		body, status := maps.Clone(good), 202
		for range min(round, random.IntN(3)) {
			body[keys[random.IntN(len(keys))]] = junk[random.IntN(len(junk))]
		}
		for key, v := range body {
			s, isText := v.(string)
			harmless := key == "agent_version" && (v == nil || isText && len(s) <= 255)
			if key == "colour" || !harmless && !reflect.DeepEqual(v, good[key]) {
				status = 400
			}
		}
		text, _ := json.Marshal(body)
		w.want(status, "POST", "/v1/heartbeat/"+sampleNode, string(text))
	}
	if n := w.want(200, "GET", "/v1/nodes/"+sampleNode, "").text; len(n) > 10<<10 || !strings.Contains(n, "192.0.2.10:9999") {
		t.Errorf("the node is %.3000s", n)
	}
}
