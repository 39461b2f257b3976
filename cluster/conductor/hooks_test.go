// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/internal/config"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

// fabric is a network driver that counts the parts that it has run.
type fabric struct{ ran atomic.Int32 }

func (f *fabric) RunStep(ctx context.Context, c bmc.StepCall) (bmc.StepResult, error) {
	if c.Permit.OK(ctx) != nil || !c.Permit.Live() {
		return bmc.StepResult{}, bmc.ErrPermit
	}
	f.ran.Add(1)
	return bmc.StepResult{}, nil
}

func (f *fabric) addTo(cfg *Config, parts ...node.HookPart) {
	cfg.Extra = []bmc.Descriptor{{
		Types: []node.HardwareType{bmc.HardwareType("wired", map[string][]string{"power": {"fake"}, "network": {"fabric"}})},
		Interfaces: []bmc.Interface{{
			Name: "fabric", Skills: &node.Skills{Kinds: []string{"network"}, Parts: parts}, New: func() *bmc.Driver { return &bmc.Driver{Steps: f} },
		}},
	}}
	cfg.Policy = config.Defaults(cfg.Descriptors().Policy())
	cfg.Policy.HardwareTypes = append(cfg.Policy.HardwareTypes, "wired")
}

func TestADeclaredPartWaitsForTheLastOlderConductor(t *testing.T) {
	var f fabric
	cs := several(t, 2, func(i int, cfg *Config) {
		if i == 0 {
			f.addTo(cfg, node.HookPart{At: node.TearDown, Interface: "network", Step: "unbind"})
		} else {
			f.addTo(cfg)
		}
	})
	agree(t, cs...)
	newer, id := cs[0], uuid.NewString()
	for newer.placement.Owner(&node.Node{UUID: id}) != "c1" {
		id = uuid.NewString()
	}
	path := "/v1/nodes/" + id + "/states/provision"
	reach := func(verb string, want node.State) {
		t.Helper()
		code, text := ask(t, newer, "PUT", path, `{"target":"`+verb+`"}`)
		require.Equal(t, http.StatusAccepted, code, text)
		testwait.Until(t, string(want), func() bool { n, _ := newer.store.Node(id); return n.ProvisionState == want && n.Intent == nil })
	}
	code, text := ask(t, newer, "POST", "/v1/nodes", `{"driver":"wired","deploy_interface":"fake","uuid":"`+id+`"}`)
	require.Equal(t, http.StatusCreated, code, text)
	reach("manage", node.Manageable)
	reach("adopt", node.Active)

	code, text = askOnce(t, newer, "PUT", path, `{"target":"deleted"}`)
	require.Equal(t, http.StatusServiceUnavailable, code, text)
	require.Contains(t, text, "conductor c2 has another version")
	require.Zero(t, f.ran.Load())

	stop(t, cs[1])
	reach("deleted", node.Available)
	require.EqualValues(t, 1, f.ran.Load())
}
