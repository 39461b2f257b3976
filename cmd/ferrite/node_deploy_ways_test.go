// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/testkit/slow"
	"ferrite/node"
)

// installation is a deployment or a rebuild. Its options have the names of the API.
type installation struct {
	verb    string
	options map[string]string
}

// installationWays carry out an installation, wait for its end, and return its failure.
var installationWays = []func(*testing.T, *client.Client, string, installation) error{installByCommand, installByAPI, installByJob}

func installByCommand(_ *testing.T, _ *client.Client, name string, i installation) error {
	line := "node " + i.verb + " " + name + " --wait"
	for key, value := range i.options {
		line += " --" + strings.ReplaceAll(key, "_", "-") + " " + value
	}
	if out := transcript(line); !strings.HasPrefix(out, "0\n") {
		return errors.New(out)
	}
	return nil
}

func installByAPI(t *testing.T, api *client.Client, name string, i installation) error {
	if err := api.Do(t.Context(), http.MethodPost, "/v1/x/nodes/"+name+"/"+i.verb, i.options, nil); err != nil {
		return err
	}
	_, err := api.WaitProvision(t.Context(), name, node.Active)
	return err
}

func installByJob(t *testing.T, api *client.Client, name string, i installation) error {
	q := client.JobRequest{Selector: name, Verb: "provision", Target: i.verb, Args: map[string]any{"deployment": i.options}}
	job, err := api.CreateJob(t.Context(), q)
	if err != nil {
		return err
	}
	_, err = api.WaitJob(t.Context(), job.UUID, nil)
	require.NoError(t, err)

	var failure error
	for result, err := range api.JobNodes(t.Context(), job.UUID, "failed", "unconfirmed", "skipped") {
		require.NoError(t, err)
		failure = errors.New(result.Error)
	}
	return failure
}

func TestCommandAPIAndJobInstallAlike(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	withLostImage(t, api)

	type options = map[string]string
	for _, c := range []struct {
		first, verb    string // first is a command for all nodes
		options        options
		refusal, image string
	}{
		{"", "rebuild", options{"image": "a"}, `it is "available"`, ""},
		{"", "deploy", options{"image": "a", "root_disk": "sdz"}, "no disk matches", ""},
		{"", "deploy", options{"image": "lost", "root_disk": "sda"}, "lost.raw", ""},
		{"maintenance on", "deploy", options{"image": "a"}, "maintenance", ""},
		{"maintenance off", "deploy", options{"image": "a", "hostname": "{name}.example"}, "", "a"},
		{"", "deploy", options{"image": "b"}, `it is "active"`, "a"},
		{"", "rebuild", options{"image": "lost"}, "lost.raw", "a"},
		{"set protected=true", "rebuild", options{"image": "b"}, "protected", "a"},
		{"set protected=false", "rebuild", options{"hostname": "{name}.test"}, "", "a"},
		{"", "rebuild", options{"image": "b"}, "", "b"},
	} {
		if c.first != "" {
			succeeds(t, "node "+c.first+" --select n* --yes")
		}
		for k, way := range installationWays {
			name := fmt.Sprint("n", k+1)
			before := readNode(t, api, name)
			err := way(t, api, name, installation{c.verb, c.options})
			after := readNode(t, api, name)

			if c.refusal == "" {
				require.NoError(t, err, "%s: %v", name, c)
				assert.NotEqual(t, before.ProvisionUpdatedAt, after.ProvisionUpdatedAt, "%s: %v", name, c)
			} else {
				require.ErrorContains(t, err, c.refusal, "%s: %v", name, c)
				assert.Equal(t, before.InstanceInfo, after.InstanceInfo, "%s: %v", name, c)
			}
			assert.Equal(t, c.image, node.Text(after.InstanceInfo["image_name"]), "%s: %v", name, c)
			assert.Equal(t, readNode(t, api, "n1").InstanceInfo, after.InstanceInfo, "%s: %v", name, c)
		}
	}
}

func TestARefusedInstallationChangesNoRecord(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	withLostImage(t, api)
	succeeds(t, "node deploy n[1-2] --image a --wait")
	closed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusForbidden) }))
	t.Cleanup(closed.Close)
	succeeds(t, "node set n1 driver_info.image_download_source=http --yes")
	transcript(fmt.Sprintf("node rebuild n1 --wait --image %s/os.raw --checksum %064d", closed.URL, 1)) // it is left to the agent
	require.Equal(t, node.DeployFailed, readNode(t, api, "n1").ProvisionState)
	succeeds(t, "node set n[1-2] protected=true --yes")
	succeeds(t, "node set n3 driver_info.deploy_kernel="+images(t, nil)+"/lost driver_info.deploy_ramdisk="+images(t, nil)+"/lost")

	records := func() (all []any) {
		for _, name := range []string{"n1", "n2", "n3"} {
			n := readNode(t, api, name)
			all = append(all, n.ProvisionState, n.InstanceInfo, n.ProvisionUpdatedAt, n.LastError, n.Protected, n.NetworkData)
		}
		return all
	}
	before := records()

	dice := rand.New(rand.NewPCG(1, 2))
	pick := func(choices ...string) string { return choices[dice.IntN(len(choices))] }
	for round := range 90 {
		name := pick("n1", "n2", "n3")
		i := installation{pick("deploy", "rebuild"), map[string]string{
			"image": pick("b", "b", "lost"), "root_disk": pick("", "", "largest"), "hostname": pick("", "{name}"), "ip": pick("", "", "192.0.2.7/24"),
		}}
		maps.DeleteFunc(i.options, func(_, value string) bool { return value == "" })

		require.Error(t, installationWays[round%len(installationWays)](t, api, name, i), "%s: %v", name, i)
		require.Equal(t, before, records(), "%s: %v", name, i)
	}
}

func TestALargeConfigDriveGoesInOneRequestAndOutlivesARebuild(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	noise := make([]byte, 1<<20)
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
	require.NoError(t, os.WriteFile("large.sh", fmt.Appendf(nil, "#!/bin/sh\n# %x\n", noise), 0o600))

	var largest atomic.Int64
	onlyPosts := intercepting(t, os.Getenv("FERRITE_API"), func(_ http.ResponseWriter, r *http.Request) bool {
		assert.Contains(t, []string{http.MethodGet, http.MethodPost}, r.Method)
		if r.ContentLength > largest.Load() {
			largest.Store(r.ContentLength)
		}
		return false
	})
	succeeds(t, "node deploy n1 --image a --config-drive large.sh --wave-size 1 --api "+onlyPosts)
	assert.Greater(t, largest.Load(), int64(1<<20))

	succeeds(t, "node rebuild n1 --image b --wait --api "+onlyPosts)
	assert.Subset(t, readNode(t, api, "n1").InstanceInfo, map[string]any{"image_name": "b", "configdrive": "******"})
	assert.Contains(t, succeeds(t, "node timeline n1"), "change instance_info")
}
