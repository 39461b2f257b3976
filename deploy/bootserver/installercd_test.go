// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package bootserver

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestAWithheldCDKeepsItsMachineInTheBootLoaderInOurNetwork(t *testing.T) { // H4
	const installerEnd = "the end of the initrd"
	over := &node.Error{Kind: node.NotFound}
	for name, row := range map[string]struct {
		change  func(*node.Node)
		verdict any
		refusal error
	}{
		"its owner withholds it": {func(*node.Node) {}, node.InstallerWithheld{}, nil},
		"the flow has failed":    {func(n *node.Node) { n.ProvisionState, n.Paused = node.DeployFailed, nil }, nil, over},
	} {
		t.Run(name, func(t *testing.T) {
			steps := []node.StepSpec{{Step: node.StepRunInstaller}, {Step: node.StepSettle}, {Step: node.StepBootInstalled}}
			flow := &node.Intent{Verb: node.VerbDeploy, Steps: steps, Agent: true, Media: true}
			n := &node.Node{UUID: uuid, ProvisionState: node.WaitCallBack, Paused: flow}
			r := newRig(t, n)
			initrd := r.write("initrd", strings.Repeat("i", 4<<20)+installerEnd)
			node.Installation{Kernel: r.file("kernel"), Initrd: initrd, Arguments: "x", Secret: "s", Stage: node.InstallOffered}.KeepIn(n)
			require.NoError(t, r.PrepareInstaller(t.Context(), n, time.Minute))
			url := installationOf(n).url("http://conductor", installerCD)

			r.store.port.InternalInfo = map[string]any{"provisioning_vif_port_id": "ours"}
			r.Do = func(context.Context, string, node.Meta, node.Msg) (any, error) { return nil, nil }
			cd := r.get(url).Body.String()
			require.Equal(t, 1, strings.Count(cd, installerEnd))
			at := strings.Index(cd, "linux /vmlinuz '")
			grubConfig := func() string {
				w, request := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, url, nil)
				request.Header.Set("Range", fmt.Sprintf("bytes=%d-%d", at, at+99))
				r.Handler().ServeHTTP(w, request)
				return w.Body.String()
			}
			require.Contains(t, grubConfig(), "linux /vmlinuz")

			row.change(n)
			r.Do = func(context.Context, string, node.Meta, node.Msg) (any, error) { return row.verdict, row.refusal }
			require.Contains(t, grubConfig(), "echo Ferrite has stopped")
			require.Zero(t, strings.Count(r.get(url).Body.String(), installerEnd), "S19: a boot loader may have read the earlier configuration")

			r.store.port.InternalInfo = nil
			require.NotContains(t, grubConfig(), "echo", "in another network the machine may start its disk")
		})
	}
}
