// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	apiclient "ferrite/client"
)

// asMetal3 are the settings with which one agent does all the work, and its logs are kept.
var asMetal3 = []string{"--deploy-fast-track", "--agent-deploy-logs-collect", "always", "--kernel-append-params", asPublished}

// TestRealAgentInOneBootByIPXE boots a UEFI machine by iPXE. Its image comes from the boot server, by TLS.
func TestRealAgentInOneBootByIPXE(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	r := newSecureRealSite(t, true, asMetal3...)
	r.enrollByIPMI()
	r.installInOneBoot(guestSecureBoot+"/images/", "image_download_source=local")
}

// TestRealAgentInOneBootByVirtualMedia boots a UEFI machine by GRUB, from a CD that its BMC reads by TLS. Its image comes from a server
// with a public certificate.
func TestRealAgentInOneBootByVirtualMedia(t *testing.T) {
	t.Parallel()
	if inAgentNet(t) {
		return
	}
	startPublic := publicServer(t)
	r := newSecureRealSite(t, true, asMetal3...)
	r.enrollByVirtualMedia("uefi")
	source := startPublic(r) + "/disk.qcow2"
	r.installInOneBoot(source, "image_source="+source)
	require.Empty(t, r.fleet.BMC(0).CD())
	ramdisk, err := os.ReadFile(r.machine.consoleFile(1))
	require.NoError(t, err)
	require.True(t, agentToken.Match(ramdisk), "the ramdisk shows the token that its kept logs must not")
}

// installInOneBoot inspects, cleans and deploys with one boot of the ramdisk. The node's conductor is killed each time that the agent waits.
func (r *realSite) installInOneBoot(imageURL string, instanceInfo ...string) {
	t := r.t
	r.machine.soil()
	r.inspect()
	r.killOwnerOfWaitingAgent("inspect")
	r.client.cli("node", "provide", "m")
	r.reaches("available")
	r.machine.requireErased()
	r.startAll()

	r.image("disk.qcow2", instanceInfo...)
	r.killOwnerOfWaitingAgent("clean")
	r.client.cli("node", "deploy", "m", "--config-drive", `{"user_data": "#cloud-config"}`)
	r.prints("Attempting to download image from " + imageURL)
	require.Equal(t, 1, r.machine.booted())
	r.reaches("active")
	r.prints(instanceRuns)
	require.Equal(t, 2, r.machine.booted(), "one boot of the ramdisk, and one of the instance")
	r.startAll()
	r.requireKeptLogs(map[string]string{"inspect": "Collecting full inventory", "clean": "execute_clean_step completed", "deploy": "execute_deploy_step completed"})
}

// killOwnerOfWaitingAgent returns when another conductor has the node. The owner first stores the logs of the flow that has ended,
// which it does in the background.
func (r *realSite) killOwnerOfWaitingAgent(flow string) {
	r.t.Helper()
	api := apiclient.New(guestAPI)
	defer api.Close()
	r.watch("the logs of "+flow, func(map[string]any) bool {
		list, err := api.RamdiskLogs(r.t.Context(), "m")
		return err == nil && slices.ContainsFunc(list.Logs, func(l apiclient.RamdiskLog) bool { return l.Flow == flow })
	})
	require.True(r.t, r.fleet.BMC(0).Power(), "the agent waits")
	owner := r.ownerAt("Starting ironic-python-agent")
	owner.p.kill()
	r.watch("the takeover", func(node map[string]any) bool { return node["conductor"] != owner.name() })
}

// agentToken matches the token of a CD anywhere, and that of a lookup behind its name.
var agentToken = regexp.MustCompile(`\b[A-Z2-7]{52}\b|token\W{1,8}[\w-]{43}`)

// requireKeptLogs reads every file that is kept of the ramdisk. The journal of each flow must show a text.
func (r *realSite) requireKeptLogs(journals map[string]string) {
	t := r.t
	api := apiclient.New(guestAPI)
	list, err := api.RamdiskLogs(t.Context(), "m")
	require.NoError(t, err)
	for flow, text := range journals {
		at := slices.IndexFunc(list.Logs, func(l apiclient.RamdiskLog) bool { return l.Flow == flow })
		require.GreaterOrEqual(t, at, 0, "%s: %+v", flow, list)
		kept := list.Logs[at]
		require.Empty(t, kept.Problem, flow)
		files, err := api.RamdiskLogFiles(t.Context(), "m", kept.ID)
		require.NoError(t, err)
		texts := map[string]string{}
		for _, f := range files {
			texts[f.Name], err = api.RamdiskLogText(t.Context(), "m", kept.ID, f.Name)
			require.NoError(t, err)
			require.Empty(t, agentToken.FindString(texts[f.Name]), "%s of %s", f.Name, flow)
		}
		require.True(t, strings.Contains(texts["journal"], text), "the journal of %s lacks %q: %.3000s", flow, text, texts["journal"]) //nolint:testifylint // Contains would print the whole journal
		t.Logf("logs of %s: %d files, %d bytes", flow, len(files), kept.Size)
	}
}
