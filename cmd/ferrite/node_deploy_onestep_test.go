// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/cluster/conductor"
	"ferrite/internal/host/launch"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/sim/simtest"
	"ferrite/internal/testkit/slow"
)

// succeeds runs a command that must not fail, and returns what it has printed.
func succeeds(t *testing.T, line string) string {
	t.Helper()
	out := transcript(line)
	require.Regexp(t, "^0\n", out, line)
	return out
}

// inspectedRack has the available machines n1 to n3 with simulated agents, and the images "a" and "b".
func inspectedRack(t *testing.T, changes ...func(*conductor.Config)) *client.Client {
	files := images(t, map[string]string{"/a.raw": aDisk, "/b.raw": aDisk + "b"})
	bootAddress, err := launch.Address("127.0.0.1")
	require.NoError(t, err)
	cfg := conductor.Defaults()
	cfg.DataDir, cfg.APIListen, cfg.NATSListen, cfg.Logger, cfg.ServeOn = t.TempDir(), "127.0.0.1:0", "", slog.New(slog.DiscardHandler), 0
	cfg.Boot.Listen, cfg.Direct.Kernel, cfg.Direct.Ramdisk, cfg.Direct.DownloadSource = bootAddress, files+"/a.raw", files+"/a.raw", "local"
	cfg.IPMI.MinCommandInterval = 10 * time.Millisecond
	for _, change := range changes {
		change(&cfg)
	}
	c, err := conductor.Start(t.Context(), cfg)
	require.NoError(t, err)
	t.Cleanup(func() { _ = c.Shutdown(context.Background()) })
	t.Setenv("FERRITE_API", c.APIURL())
	fleet, machines := simtest.Fleet(t, func(c *sim.Config) { c.BMCs = 3 }), agents.Defaults()
	machines.BootURL, machines.Speed = "http://"+cfg.Boot.Listen, 50
	farm, err := agents.New(machines, fleet)
	require.NoError(t, err)
	var running sync.WaitGroup
	running.Go(func() { _ = farm.Run(t.Context()) })
	t.Cleanup(func() { farm.Close(); running.Wait() })

	t.Chdir(t.TempDir())
	rack := "name,bmc,bmc_port,mac,bmc_user,bmc_password,inspect_interface\n"
	for i := range 3 {
		rack += fmt.Sprintf("n%d,%s,%d,%s,%s,%s,agent\n", i+1, fleet.Addr(i).Addr(), fleet.Addr(i).Port(), fleet.MAC(i), fleet.Config().User, fleet.Config().Password)
	}
	require.NoError(t, os.WriteFile("rack.csv", []byte(rack), 0o600))
	require.NoError(t, os.WriteFile("key.pub", []byte("ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAICyNAkc6MRvE8hooxOa539e93NWmw5Qfb8O/45sZP/2y ann@desk\n"), 0o600))
	succeeds(t, "node enroll --file rack.csv --wait")
	succeeds(t, "node provision inspect n[1-3] --wait")
	succeeds(t, "node provision provide n[1-3] --wait")
	succeeds(t, "image create a "+files+"/a.raw --ssh-user debian")
	succeeds(t, "image create b "+files+"/b.raw")
	return client.New(c.APIURL())
}

// refusesWhatCannotBootOrFit tries each way to a deployment on n1 and n3, and leaves them available and without an instance_info.
func refusesWhatCannotBootOrFit(t *testing.T, api *client.Client) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, _ = z.Write([]byte("hsqs\x00"))
	require.NoError(t, z.Close())
	huge := []byte{'Q', 'F', 'I', 0xfb, 7: 3, 23: 16, 26: 1, 38: 8, 45: 1, 103: 104, 128 << 10: 0} // a blank disk of 1 TiB
	huge[64<<10+1] = 0xff                                                                          // whose first table is out of reach
	content := map[string]string{"/bare": "hsqs\x00", "/huge": string(huge), "/bare.gz": packed.String()}
	files := images(t, content)
	require.NoError(t, os.WriteFile("user-data", []byte("#cloud-config\n"), 0o600))
	for name, want := range map[string]string{"bare": "a SquashFS file system without a partition table", "huge": "more than the root disk /dev/sd"} {
		if name == "huge" {
			assert.Regexp(t, "(?s)^0\n.*unless the disk has been replaced", transcript("node deploy n1 --dry-run --image "+files+"/huge"))
			succeeds(t, `node set n1 properties.root_device={"serial":"SIM000000"}`) // a disk with that serial number has not grown
			succeeds(t, `node set n3 properties.root_device={"serial":"SIM000002"}`)
		}
		succeeds(t, "image create "+name+" "+files+"/"+name)
		for _, image := range []string{name, files + "/" + name} {
			for _, options := range []string{"", " --dry-run", " --root-disk sda", " --config-drive user-data --dry-run", " n3 --yes"} {
				assert.Regexp(t, "(?s)^1\n.*"+want, transcript("node deploy n1 --image "+image+options), image+options)
			}
		}
		succeeds(t, "image delete "+name)
		for _, way := range []string{"http", "local"} {
			succeeds(t, fmt.Sprintf("node set n3 instance_info.image_source=%s/%s instance_info.image_checksum=%x instance_info.image_download_source=%s",
				files, name, sha256.Sum256([]byte(content["/"+name])), way))
			require.ErrorContains(t, api.SetProvisionWith(t.Context(), "n3", "active", map[string]any{}), want, way)
		}
	}
	succeeds(t, "node set n1 n3 --unset properties.root_device --yes")
	assert.Regexp(t, "(?s)^1\n.*without a partition table", transcript("node deploy n3 --wait --image "+files+"/bare.gz"))
	succeeds(t, "node provision undeploy n3 --wait")
}

func TestDeploymentInOneStep(t *testing.T) {
	slow.Test(t, "simulated machines boot three times")
	api := inspectedRack(t)
	info := func(name string) map[string]any {
		n, err := api.GetNode(t.Context(), name)
		require.NoError(t, err)
		return n.InstanceInfo
	}
	assert.Contains(t, succeeds(t, "node logs n1"), "kept only after a failure", "its cleaning has succeeded")
	const options = " --image a --ssh-key key.pub --root-disk sda --ip 192.0.2.7/24 --hostname {name}.example"
	const row = `n1 +n1.example +/dev/sda \(\d+ GiB, .*\) +ssh debian@192.0.2.7\n`
	assert.Regexp(t, row, succeeds(t, "node deploy n1 --dry-run"+options))
	assert.Regexp(t, `"hostname": "n1.example",\s+"root_disk": "/dev/sda .*\s+"addresses": \[\s+"192.0.2.7.*\s+\],\s+"connect": "ssh debian@192.0.2.7"`,
		succeeds(t, "node deploy n1 --dry-run -o json"+options))
	assert.Regexp(t, `(?s)^1\n.*no disk matches`, transcript("node deploy n1 --image a --root-disk sdz"))
	refusesWhatCannotBootOrFit(t, api)
	assert.Empty(t, info("n1"))
	assert.Regexp(t, `\na .* absent `, succeeds(t, "image list"))

	assert.Regexp(t, row, succeeds(t, "node deploy n1 --wait"+options))
	assert.Contains(t, info("n1")["root_device"], "serial")
	assert.Contains(t, info("n1"), "network_data")
	assert.Regexp(t, `\na .* cached .*\nb .* absent `, succeeds(t, "image list"))
	assert.Regexp(t, `(?s)active with this image already.*use "ferrite node rebuild"`, succeeds(t, "node deploy n1"+options))
	assert.Regexp(t, "(?s)^1\n.*differs in hostname;", transcript("node deploy n1"+options+" --hostname other"))
	assert.Contains(t, transcript("node deploy n1 --image b"), "left alone")
	assert.Contains(t, transcript("node deploy n2"+options), "192.0.2.7 belongs to node n1")
	assert.Regexp(t, `\ndhcp-host=[0-9a-f:]{17},id:\*,192.0.2.7 # n1\n$`, succeeds(t, "boot dnsmasq --boot-url http://b --tftp 192.0.2.1 --reservations"))

	for _, dryRun := range []bool{true, false} {
		assert.Empty(t, info("n2"))
		var job client.Job
		require.NoError(t, api.Do(t.Context(), "POST", "/v1/x/bulk", map[string]any{
			"selector": "n2 state=available", "verb": "provision", "target": "active", "dry_run": dryRun,
			"args": map[string]any{"deployment": client.Deployment{Image: "b", Hostname: "{name}"}},
		}, &job))
		succeeds(t, "job show --wait "+job.UUID)
	}
	assert.Subset(t, info("n2"), map[string]any{"image_name": "b", "configdrive": "******"})

	won := make(chan string, 8)
	var rivals sync.WaitGroup
	for i := range cap(won) {
		rivals.Go(func() {
			q := client.Deployment{Image: "a", IP: fmt.Sprintf("192.0.2.%d/24", 10+i)}
			d, err := api.Deploy(t.Context(), "n3", q)
			if err == nil && !d.Unchanged {
				won <- d.Addresses[0]
			}
			assert.NotEqual(t, http.StatusPreconditionFailed, client.Status(err), "the rivals take turns")
		})
	}
	rivals.Wait()
	require.Len(t, won, 1)
	assert.Contains(t, succeeds(t, "node show n3 -o json"), <-won, "the record is that of the request whose drive is written")
}

func TestDeploymentBySelector(t *testing.T) {
	slow.Test(t, "simulated machines boot three times")
	api := inspectedRack(t)
	assert.Regexp(t, "(?s)active: n\\[1-2\\]\n.*n2 +- +/dev/sda.*\njob [-0-9a-f]{36}\n", succeeds(t, "node deploy n[1-2] --select state=available --image a --wave-size 1 --max-failures 0"))
	assert.Regexp(t, "^2\n.*neither --ip nor", transcript("node deploy n3 --image a --ip 192.0.2.7/24 --detach"))
	job := strings.Fields(succeeds(t, "node deploy --select state=available --image b --ssh-key key.pub --max-failures 0 --detach"))[1]
	assert.Contains(t, succeeds(t, "job show --wait "+job), "1 succeeded: n3")
	n, err := api.GetNode(t.Context(), "n3")
	require.NoError(t, err)
	assert.Subset(t, n.InstanceInfo, map[string]any{"image_name": "b", "configdrive": "******"})

	sheet := succeeds(t, "node list -o csv")
	serial := strings.Fields(succeeds(t, "node list n1 --fields serial -o csv"))[2]
	assert.Regexp(t, `(?s)^0\nname,.*,model,serial,.*\nn1,[^\n]*,`+serial+",", sheet)
}

func TestImageCommands(t *testing.T) {
	conductorWithNodes(t, 1)
	assert.Contains(t, succeeds(t, "image create os file:///a.raw --replace"), "added: os\n")
	succeeds(t, "image create os file:///a.raw")
	assert.Regexp(t, "^1\n.*--replace", transcript("image create os file:///b.raw"))
	assert.Contains(t, succeeds(t, "image create os file:///b.raw --replace"), "replaced: os\n")
	assert.Regexp(t, `\nos .* off +file:///b.raw\n$`, succeeds(t, "image list"))
	assert.Contains(t, transcript("node deploy n1 --image os"), `"fake", which writes nothing`)
	assert.Regexp(t, "^2\n.*is empty", transcript("node deploy n1 --image os --root-disk="))
	succeeds(t, "image delete os")
	assert.Regexp(t, `^1\n.*no image is named "os"`, transcript("image delete os"))
	assert.Regexp(t, `^2\n.*no image is named "os"`, transcript("node deploy n1 --image os"))

	const inGlance = "00000000-0000-4000-8000-0000000000aa"
	for _, command := range []string{"node deploy n1 --image ", "node deploy n1 --image glance://", "image create os "} {
		assert.Regexp(t, `^2\n.*Glance.*instance_info.image_source.*node provision deploy`, transcript(command+inGlance))
	}
	succeeds(t, "image create "+inGlance+" file:///a.raw")
	assert.Contains(t, transcript("node deploy n1 --image "+inGlance), "which writes nothing", "a name may look like a UUID")
}

func TestCleaningTraitsAndAllocations(t *testing.T) {
	api, address := conductorWithNodes(t, 2)
	steps := []any{map[string]any{"interface": "power", "step": "power_on", "args": map[string]any{}, "order": 1}}
	require.NoError(t, client.New(address, client.WithVersion("1.92")).Do(t.Context(), "POST", "/v1/runbooks", map[string]any{"name": "CUSTOM_A", "steps": steps}, nil))
	succeeds(t, "node provision manage n[1-2] --wait")
	assert.Regexp(t, "^2\n", transcript("node trait add CUSTOM_C,gpu n1"))
	succeeds(t, "node trait add CUSTOM_B,CUSTOM_A n2")
	succeeds(t, "node trait remove CUSTOM_B n[1-2]")
	assert.Regexp(t, `\nn1\nn2 +CUSTOM_A\n$`, succeeds(t, "node trait list n[1-2]"))

	assert.Regexp(t, "^2\n.*exactly one", transcript("node clean n1 --step a.b --runbook CUSTOM_A"))
	assert.Regexp(t, "(?s)^1\n.*manageable: n2\n", transcript("node clean n[1-2] --runbook CUSTOM_A --wait"))
	succeeds(t, "node clean n[1-2] --step power.power_on --wave-size 1")
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("steps.json", []byte("\uFEFF"+`[{"interface": "power", "step": "power_off"}]`), 0o600))
	succeeds(t, "node clean n1 --steps-file steps.json --wait")

	succeeds(t, "node set n[1-2] resource_class=large")
	succeeds(t, "node provision provide n[1-2] --wait")
	succeeds(t, "node power off n[1-2] --wait")
	assert.Regexp(t, `one +n2 +large +CUSTOM_A +active`, succeeds(t, "allocation create one --resource-class large --trait CUSTOM_A"))
	assert.Regexp(t, "(?s)^1\n.*no node was reserved", transcript("allocation create two n2 --resource-class large"))
	assert.Regexp(t, `State\none +n2 .*\n$`, succeeds(t, "allocation list"))
	assert.Regexp(t, "(?s)^1\n.*matches the selector", transcript("allocation create two --select trait=CUSTOM_A"))
	assert.Regexp(t, `two +n1 +active`, succeeds(t, "allocation create two --select power=off"))
	succeeds(t, "allocation delete one")
	n, err := api.GetNode(t.Context(), "n2")
	require.NoError(t, err)
	assert.Empty(t, n.AllocationUUID)
}

func TestADryRunOfADeploymentFailsAtAnObstacle(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	succeeds(t, "node deploy n1 --image a --wait")
	info := readNode(t, api, "n1").DriverInfo
	succeeds(t, fmt.Sprintf("node set n2 bmc=%v", info["ipmi_address"]))
	out := transcript("node deploy n[1-3] --image a --dry-run")
	assert.Regexp(t, `(?s)^1\n.*n2 failed: the obstacles above stop the request.*n2: 1 obstacle\n  in use`, out)
	assert.Contains(t, out, "would be deployed: n3")
	assert.NotRegexp(t, `n1 [^\n]*fail`, out, "it has the image already")
}

func TestARepeatedConfigDriveIsRecognized(t *testing.T) {
	slow.Test(t, "simulated machines boot three times")
	inspectedRack(t)
	const line = "node deploy n1 --image a --config-drive user-data --wait"
	require.NoError(t, os.WriteFile("user-data", []byte("#cloud-config\nhostname: a\n"), 0o600))
	succeeds(t, line)
	for _, way := range []string{"", " --wave-size 1", " --dry-run"} {
		assert.Contains(t, succeeds(t, line+way), "already")
	}

	require.NoError(t, os.WriteFile("user-data", []byte("#cloud-config\nhostname: b\n"), 0o600))
	assert.Regexp(t, "(?s)^1\n.*differs in configdrive;", transcript(line))
	succeeds(t, line+" --reinstall")
	assert.Contains(t, succeeds(t, line), "already")

	succeeds(t, "node undeploy n1 --wait")
	assert.NotContains(t, succeeds(t, "node show n1 -o json"), "digests")
}
