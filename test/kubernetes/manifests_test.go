// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package kubernetes

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/diskimage"
	"ferrite/internal/sim"
	"ferrite/internal/sim/agents"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

const (
	web        = "http://" + outside + ":8080" // it answers each path with diskImage
	operatorNS = "baremetal-operator-system"
)

// TestManifests follows docs/guides/METAL3.md, and then replaces the pods while machines are installed and a client writes.
func TestManifests(t *testing.T) {
	if os.Getenv("KUBERNETES") == "" {
		t.Skip("run by make kubernetes")
	}
	require.Len(t, strings.Split(strings.TrimSpace(run(t, "ip", "-o", "link")), "\n"), 1, "the test changes routes, so it needs a network of its own")
	run(t, "ip", "link", "set", "lo", "up")
	binary := os.Getenv("FERRITE_BIN")
	t.Setenv("PATH", filepath.Dir(binary)+":"+os.Getenv("PATH"))
	conductors, operator := applyManifests(t)

	k := newKubelet(t, conductors, binary)
	s := newSite(t, operator, 15)
	for i := range k.pods {
		k.create(i)
	}
	k.available(0)
	cluster := s.whole(k)

	stopWriting := s.keepWriting()
	for i := len(k.pods) - 1; i >= 0; i-- { // an update
		installed := s.install(3)
		k.delete(i)
		k.create(i)
		k.available(i)
		assert.Equal(t, cluster, s.whole(k))
		installed()
	}
	assert.Empty(t, stopWriting(), "writes have failed during the update")

	stopWriting = s.keepWriting()
	installed := s.install(3)
	k.crash(0) // a host is lost with its disk
	k.loseVolume(0)
	k.create(0)
	k.available(0)
	assert.Equal(t, cluster, s.whole(k))
	installed()

	installed = s.install(3)
	for i := range k.pods { // all hosts lose power
		k.crash(i)
	}
	for i := range k.pods {
		k.create(i)
	}
	k.available(0)
	assert.Equal(t, cluster, s.whole(k))
	installed()
	stopWriting()

	nodes, err := s.api.ListNodes(t.Context(), client.Query{})
	require.NoError(t, err)
	var stored []string
	for _, n := range nodes {
		stored = append(stored, n.Name)
	}
	t.Logf("%d writes were acknowledged", len(s.written))
	assert.Greater(t, len(s.written), 100)
	assert.Subset(t, stored, s.written)
}

// applyManifests returns what a real API server makes of the manifests. Each unknown field and each warning is an error.
func applyManifests(t *testing.T) (conductors, operator objects) {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("../../packaging/kubernetes")))
	run(t, dir+"/configure", "192.0.2.99", web+"/old", web+"/old")
	key := run(t, "cat", dir+"/conductors/site/c1/cluster.key")
	run(t, dir+"/configure", outside, web+"/kernel", web+"/ramdisk")
	require.Equal(t, key, run(t, "cat", dir+"/conductors/site/c1/cluster.key"), "a second run has replaced the key")

	server := startAPIServer(t)
	defer server.stop()
	server.kubectl("create", "namespace", operatorNS)
	for _, part := range []string{"conductors", "operator"} {
		t.Log(server.kubectl("apply", "--server-side", "--validate=strict", "-k", filepath.Join(dir, part)))
	}
	checkOverlays(t, server, dir)
	checkDnsmasq(t, dir)
	return server.read("ferrite"), server.read(operatorNS)
}

// site is simulated machines, and a client that knows only what the operator is given.
type site struct {
	t        *testing.T
	api      *client.Client
	fleet    *sim.Fleet
	machines *agents.Farm
	used     int      // machines
	written  []string // names of the nodes whose creation was acknowledged
}

func newSite(t *testing.T, operator objects, machines int) *site {
	t.Helper()
	roots, login := x509.NewCertPool(), operator.files["ironic-credentials"]
	require.True(t, roots.AppendCertsFromPEM([]byte(operator.files["ironic-cacert"]["tls.crt"])))
	perRequest := &http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}}}
	s := &site{t: t, api: client.New(strings.TrimSuffix(operator.files["ironic"]["IRONIC_ENDPOINT"], "/v1/"),
		client.WithHTTPClient(perRequest), client.WithBasicAuth(login["username"], login["password"]), client.WithRetry(10, time.Second))}

	l, err := net.Listen("tcp", strings.TrimPrefix(web, "http://"))
	require.NoError(t, err)
	files := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(diskImage) })}
	bmcs := sim.Defaults()
	bmcs.BMCs = machines
	s.fleet, err = sim.New(bmcs)
	require.NoError(t, err)
	cfg := agents.Defaults()
	cfg.BootURL, cfg.Listen, cfg.Step, cfg.Speed = "http://"+outside+":6386", outside+":0", 6*time.Second, 5
	s.machines, err = agents.New(cfg, s.fleet)
	require.NoError(t, err)
	s.fleet.Attach(s.machines)
	var running sync.WaitGroup
	running.Go(func() { _ = files.Serve(l) })
	running.Go(func() { _ = s.fleet.Run(t.Context()) })
	running.Go(func() { _ = s.machines.Run(t.Context()) })
	t.Cleanup(func() { _ = files.Close(); s.machines.Close(); s.fleet.Close(); running.Wait() })
	return s
}

// whole checks, without waiting, that the cluster knows each pod by its address and could lose any of them. It returns the cluster's ID.
func (s *site) whole(k *kubelet) string {
	s.t.Helper()
	c, err := s.api.Cluster(s.t.Context())
	require.NoError(s.t, err)
	assert.Equal(s.t, 1, c.Survives, "%s", c.Raw)
	assert.Len(s.t, c.Members, len(k.pods))
	for i := range k.pods {
		m, _ := c.Member(k.name(i))
		assert.Equal(s.t, k.pods[i].Load().ip+":"+k.port("gossip"), m.Gossip)
	}
	return c.ID
}

// keepWriting creates nodes until stop is called, which returns the errors.
func (s *site) keepWriting() (stop func() []error) {
	ctx, cancel := context.WithCancel(s.t.Context())
	var writing sync.WaitGroup
	var failures []error
	writing.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(200 * time.Millisecond) {
			name := fmt.Sprint("written-", time.Now().UnixNano())
			_, err := s.api.CreateNode(s.t.Context(), client.NewNode{Name: name, Driver: "fake-hardware"})
			if err != nil && client.Status(err) != http.StatusConflict { // after a 503, a repeated request may find its own node
				failures = append(failures, err)
			} else {
				s.written = append(s.written, name)
			}
		}
	})
	return func() []error { cancel(); writing.Wait(); return failures }
}

// install inspects and cleans some machines, and returns while their images are written. wait checks that each is written once.
func (s *site) install(count int) (wait func()) {
	first := s.used
	s.used += count
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*patience)
	s.t.Cleanup(cancel)
	name := func(i int) string { return fmt.Sprint("metal3~host-", i) }
	writes := func(i int) []agents.Command {
		return slices.DeleteFunc(s.machines.Look(i).Commands, func(c agents.Command) bool { return c.Step != "write_image" })
	}
	for i := first; i < s.used; i++ {
		bmc := s.fleet.Addr(i)
		n, err := s.api.CreateNode(ctx, client.NewNode{
			Name: name(i), Driver: "ipmi", Fields: map[string]any{"boot_interface": "ipxe"},
			DriverInfo: map[string]any{"ipmi_address": bmc.Addr().String(), "ipmi_port": bmc.Port(), "ipmi_username": "admin", "ipmi_password": "password"},
		})
		require.NoError(s.t, err)
		_, err = s.api.CreatePort(ctx, client.Port{NodeUUID: n.UUID, Address: s.fleet.MAC(i)})
		require.NoError(s.t, err)
	}
	for _, step := range []struct {
		verb string
		to   node.State
	}{{"manage", node.Manageable}, {"inspect", node.Manageable}, {"provide", node.Available}} {
		for i := first; i < s.used; i++ {
			require.NoError(s.t, s.api.SetProvision(ctx, name(i), step.verb))
		}
		for i := first; i < s.used; i++ {
			_, err := s.api.WaitProvision(ctx, name(i), step.to)
			require.NoError(s.t, err)
		}
	}
	image := map[string]any{"image_source": web + "/disk.raw", "image_checksum": fmt.Sprintf("%x", sha256.Sum256(diskImage))}
	for i := first; i < s.used; i++ {
		_, err := s.api.Patch(ctx, name(i), client.Op{Op: "add", Path: "/instance_info", Value: image})
		require.NoError(s.t, err)
		require.NoError(s.t, s.api.SetProvision(ctx, name(i), "active"))
	}
	testwait.Within(s.t, patience, "an image to be written", func() bool { return len(writes(first)) > 0 })
	return func() {
		for i := first; i < first+count; i++ {
			_, err := s.api.WaitProvision(ctx, name(i), node.Active)
			require.NoError(s.t, err)
			assert.Len(s.t, writes(i), 1)
			assert.True(s.t, s.machines.Look(i).Disk.Checked)
		}
	}
}

var diskImage = diskimage.Sample([]byte("the content of a disk"))
