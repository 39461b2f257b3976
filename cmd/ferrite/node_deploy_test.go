// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"ferrite/internal/diskimage"
)

// images is a web server with files by path, and what was asked for.
func images(t *testing.T, files map[string]string) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, ok := files[r.URL.Path]
		if !ok {
			http.NotFound(w, r)
			return
		}
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(text))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// installing is as much of the API as a deployment needs: n1 gets there in steps, n2 fails, n3 has no agent.
type installing struct {
	image map[string]any // instance_info of the node "done"
	mu    sync.Mutex     // guards below
	looks map[string]int
	asked map[string]string
}

func (i *installing) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/v1/x/advice" {
		_, _ = io.WriteString(w, `{"advice": {"n2": {"text": "read the logs", "command": "ferrite node logs NODE"}}}`)
		return
	}
	if strings.HasPrefix(r.URL.Path, "/v1/x/") { // so the command uses only the routes of Ironic
		http.NotFound(w, r)
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	name := strings.Split(strings.TrimPrefix(r.URL.Path, "/v1/nodes/"), "/")[0]
	body, _ := io.ReadAll(r.Body)
	if r.Method != http.MethodGet {
		i.asked[name] += string(body)
	}
	n := map[string]any{"uuid": name, "name": name, "deploy_interface": "direct", "provision_state": "available", "instance_info": map[string]any{"image_checksum": "old", "ironic_ramdisk_deploy": true}}
	if name == "n3" {
		n["deploy_interface"] = "fake"
	}
	if name == "running" {
		n["provision_state"] = "active"
	}
	if name == "done" {
		n["provision_state"], n["instance_info"] = "active", i.image
	}
	n["maintenance"] = name == "repaired"
	if strings.Contains(i.asked[name], "active") {
		i.looks[name]++
		n["provision_state"], n["deploy_step"] = "deploying", map[string]any{"interface": "deploy", "step": "write_image"}
		if i.looks[name] > 2 {
			n["provision_state"] = map[string]string{"n1": "active", "n2": "deploy failed"}[name]
		}
		if i.looks[name] > 2 && name == "n2" {
			n["last_error"] = "the disk is full"
		}
	}
	_ = json.NewEncoder(w).Encode(n)
}

// TestNodesAreInstalledByOneCommand: the command sets the image, and prints the steps, the outcomes and advice for failed nodes.
func TestNodesAreInstalledByOneCommand(t *testing.T) {
	api := &installing{looks: map[string]int{}, asked: map[string]string{}}
	s := httptest.NewServer(api)
	t.Cleanup(s.Close)
	t.Setenv("FERRITE_API", s.URL)
	image := images(t, map[string]string{"/disk.raw": aDisk}) + "/disk.raw"
	user := filepath.Join(t.TempDir(), "user-data")
	if err := os.WriteFile(user, []byte("#cloud-config\n{}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, told bytes.Buffer
	root := newRoot()
	root.SetOut(&out)
	root.SetErr(&told)
	root.SetArgs([]string{"node", "deploy", "n[1-3]", "--image", image, "--config-drive", user, "--wait"})
	err := root.ExecuteContext(t.Context())
	if err == nil || !strings.Contains(err.Error(), `failed for 2 of 3 nodes: "ferrite node show n2"`) {
		t.Errorf("the end is %v", err)
	}
	if !strings.Contains(told.String(), "next: read the logs: ferrite node logs n2\n") {
		t.Errorf("the failed deployment has no next command: %s", told.String())
	}
	for _, want := range []string{"active: n1\n", "n2 failed: the disk is full\n", `its deploy interface is "fake"`} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("wanted %q in %s", want, out.String())
		}
	}
	if !strings.Contains(told.String(), "deploying, writing the image: n[1-2]\n") {
		t.Errorf("no step is told: %s", told.String())
	}
	for _, want := range []string{`"/instance_info/image_os_hash_value"`, `"remove"`, `"/instance_info/ironic_ramdisk_deploy"`, `"configdrive":"H4sI`} {
		if !strings.Contains(api.asked["n1"], want) {
			t.Errorf("wanted %s in what was asked: %.2000s", want, api.asked["n1"])
		}
	}
	if api.asked["n3"] != "" {
		t.Errorf("a node that nothing is written to was changed: %s", api.asked["n3"])
	}
}

func TestARefusedDeploymentKeepsTheNodesImage(t *testing.T) {
	image := images(t, map[string]string{"/disk.raw": aDisk}) + "/disk.raw"
	api := &installing{asked: map[string]string{}, image: map[string]any{"image_source": image, "image_os_hash_value": fmt.Sprintf("%x", sha256.Sum256([]byte(aDisk)))}}
	s := httptest.NewServer(api)
	t.Cleanup(s.Close)
	t.Setenv("FERRITE_API", s.URL)
	var out bytes.Buffer
	root := newRoot()
	root.SetOut(&out)
	root.SetErr(io.Discard)
	root.SetArgs([]string{"node", "deploy", "running", "repaired", "done", "--image", image})
	if err := root.ExecuteContext(t.Context()); err == nil || !strings.Contains(out.String(), "active with this image already: done") ||
		strings.Count(out.String(), "was left alone") != 2 || len(api.asked) > 0 {
		t.Errorf("%v: %s; sent %q", err, out.String(), api.asked)
	}
}

var aDisk = string(diskimage.Sample([]byte("a disk")))
