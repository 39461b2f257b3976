// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/testkit/slow"
	"ferrite/internal/testkit/testwait"
)

func readNode(t *testing.T, api *client.Client, name string) *client.Node {
	t.Helper()
	n, err := api.GetNode(t.Context(), name)
	require.NoError(t, err)
	return n
}

// withLostImage names an image whose server no longer has it, which only the provision request finds out.
func withLostImage(t *testing.T, api *client.Client) {
	lost := client.Image{Name: "lost", URL: images(t, nil) + "/lost.raw", Checksum: "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"}
	require.NoError(t, api.AddImage(t.Context(), lost, false))
}

func TestRebuild(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	withLostImage(t, api)
	succeeds(t, "node deploy n1 --image a --ssh-key key.pub --wait")
	before := readNode(t, api, "n1")
	unchanged := func(line, want string) {
		t.Helper()
		assert.Regexp(t, "(?s)"+want, transcript(line), line)
		now := readNode(t, api, "n1")
		assert.Equal(t, before.InstanceInfo, now.InstanceInfo, line)
		assert.Equal(t, before.ProvisionUpdatedAt, now.ProvisionUpdatedAt, line)
	}
	unchanged("node deploy n1 --image b", "^1\n.*next: .*ferrite node rebuild n1 --image")
	assert.Contains(t, transcript("node rebuild n1 --image b --dry-run"), "would be replaced. The image is b.\n")
	unchanged("node rebuild n1 --image b --dry-run", "^0\n.*would be rebuilt: n1")
	unchanged("node deploy n1 --image b --reinstall --dry-run", "^0\n.*would be rebuilt: n1")
	unchanged("node rebuild n1 --image lost --ip 192.0.2.7/24", "^1\n.*lost.raw")
	unchanged("node rebuild n1 --image=", "^2\n.*--image is empty")
	unchanged("node rebuild n1 --image b --ip 192.0.2.7/24 --detach", "^2\n.*leave --detach")
	unchanged("node rebuild n1 --image b --expect-in-use 0", "^1\n.*more machines in use than expected")
	unchanged("node deploy n1 --image b --reinstall --root-disk largest --dry-run", "^0\n.*would be rebuilt: n1")
	unchanged("node rebuild n1 --root-disk other", `^1\n.*no disk matches "other"`)
	unchanged("node deploy n[1-2] --image b --reinstall", `^2\n.*instance \(n1\).*free \(n2\)`)
	unchanged("node rebuild n2 --image b", `^1\n.*it is "available"`)
	assert.Empty(t, readNode(t, api, "n2").InstanceInfo)
	succeeds(t, "node set n1 protected=true")
	unchanged("node rebuild n1 --image b --dry-run", "^1\n.*protected")
	unchanged("node rebuild n1 --image b", "^1\n.*protected")
	succeeds(t, "node set n1 protected=false")

	succeeds(t, "node rebuild n1 --hostname web --ip 192.0.2.7/24 --wait")
	info := readNode(t, api, "n1").InstanceInfo
	assert.Equal(t, before.InstanceInfo["image_source"], info["image_source"])
	assert.Contains(t, info, "network_data")

	succeeds(t, "node rebuild n1 --root-disk largest --detach")
	testwait.Within(t, time.Minute, "the job has named the disk", func() bool {
		n := readNode(t, api, "n1")
		return n.InstanceInfo["root_device"] != nil && n.ProvisionState == "active"
	})

	succeeds(t, "node set n1 --unset instance_info.image_source --yes") // as after an installer or an adoption
	out := succeeds(t, "node deploy n1 --image b --reinstall --wait")
	assert.Contains(t, out, "/dev/sda overwritten. Its system will be replaced.", "the lack of an image has hidden the loss")
	info = readNode(t, api, "n1").InstanceInfo
	assert.Equal(t, "b", info["image_name"])
	assert.NotContains(t, info, "image_user")
	assert.Contains(t, info, "configdrive")
}

func TestARebuildThatFailsAtOnceKeepsTheImage(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t, func(c *conductor.Config) { c.PreflightFailure = "fail" })
	withLostImage(t, api)
	succeeds(t, "node deploy n1 --image a --wait")
	before := readNode(t, api, "n1")
	assert.Regexp(t, "(?s)^1\n.*lost.raw", transcript("node rebuild n1 --image lost"))
	assert.Equal(t, before.ProvisionUpdatedAt, readNode(t, api, "n1").ProvisionUpdatedAt)
	assert.Equal(t, before.InstanceInfo, readNode(t, api, "n1").InstanceInfo)
}

func TestARollingRebuildSparesWhatWasDeployedAfterItsQuestion(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	direct := os.Getenv("FERRITE_API")
	succeeds(t, "node deploy n[1-2] --image a --wait")

	for _, address := range []string{direct, withoutJobs(t, direct, http.StatusForbidden)} {
		colleague := sync.OnceFunc(func() { // n2 gets another instance, and n3 its first
			assert.Regexp(t, "^0\n", transcript("node rebuild n2 --wait"))
			assert.Regexp(t, "^0\n", transcript("node deploy n3 --image a --wait"))
		})
		late := intercepting(t, address, func(_ http.ResponseWriter, r *http.Request) bool {
			if r.URL.Path == "/v1/x/bulk" {
				colleague()
			}
			return false
		})

		out := transcript("node rebuild n[1-3] --image b --wave-size 1 --interval 1ms --yes --api " + late)
		assert.Regexp(t, `(?s)^1\nactive: n1\nn\[2-3\] failed: [^\n]*has changed since`, out)
		for name, image := range map[string]string{"n1": "b", "n2": "a", "n3": "a"} {
			assert.Equal(t, image, readNode(t, api, name).InstanceInfo["image_name"], name)
		}
		succeeds(t, "node undeploy n3 --wait")
	}

	jobs, err := api.ListJobs(t.Context())
	require.NoError(t, err)
	assert.Len(t, jobs, 1)
}

func TestADetachedDeploymentIsBoundToTheMachinesInUseThatItSaw(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	assert.Contains(t, succeeds(t, "node deploy n1 --image a --expect-in-use 0 --dry-run"), "would be deployed")

	code, out, log := ferrite("node", "deploy", "n1", "--image", "a", "--detach")
	require.Zero(t, code, log)
	id := strings.TrimSpace(out)
	var job map[string]any
	require.NoError(t, api.Do(t.Context(), http.MethodGet, "/v1/x/bulk/"+id, nil, &job))
	assert.EqualValues(t, 0, job["expect_in_use"])
	succeeds(t, "job show --wait "+id)
}

func TestARebuildRefusesAnOutdatedChecksumBeforeThePowerOff(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	var content atomic.Value
	content.Store(aDisk)
	files := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(content.Load().(string)))
	}))
	t.Cleanup(files.Close)
	succeeds(t, "image create os "+files.URL+"/os.raw")
	succeeds(t, "node deploy n1 --image os --wait")
	content.Store(aDisk + "patched")
	succeeds(t, "image create os "+files.URL+"/os.raw --replace")

	before := readNode(t, api, "n1")
	for _, flags := range []string{"", " --dry-run", " --hostname web", " --wave-size 1"} {
		assert.Regexp(t, `(?s)^1\n.*ferrite node rebuild n1 --image os`, transcript("node rebuild n1"+flags), flags)
	}
	plan, err := api.Plan(t.Context(), client.JobRequest{Selector: "n1", Verb: "provision", Target: "rebuild"})
	require.NoError(t, err)
	assert.Contains(t, plan.Warnings, "n1: It has a former checksum of image os, so a rebuild is refused without --image.")
	assert.Empty(t, plan.Groups[0].Refusal, "the command of 0.5.0 reads this plan before it changes the image")
	assert.Equal(t, before.ProvisionUpdatedAt, readNode(t, api, "n1").ProvisionUpdatedAt)

	succeeds(t, "node rebuild n1 --image os --wait")

	// This time the node learns of the new content first, and the name is outdated.
	content.Store(aDisk + "patched again")
	succeeds(t, fmt.Sprintf("node set n1 instance_info.image_os_hash_value=%x --yes", sha256.Sum256([]byte(aDisk+"patched again"))))
	succeeds(t, "node rebuild n1 --wait")

	// Nobody has told Ferrite of this file, and the agent would not get the cached one.
	succeeds(t, "node set n1 driver_info.image_download_source=http --yes")
	content.Store(aDisk + "patched anew!")
	before = readNode(t, api, "n1")
	for _, flags := range []string{"", " --dry-run", " --image os", " --wave-size 1 --interval 1s"} {
		assert.Regexp(t, `(?s)^1\n.*wrong checksum`, transcript("node rebuild n1"+flags), flags)
	}
	assert.Equal(t, before.ProvisionUpdatedAt, readNode(t, api, "n1").ProvisionUpdatedAt)
}
